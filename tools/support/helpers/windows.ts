/**
 * Windows has no file modes, signals or `sh`, forbids many characters in names, and lets only an administrator link to a file.
 * A test that needs one of these is skipped there. A link to a directory works for every user if it has the type `junction`.
 */
export const IS_WINDOWS = process.platform === "win32";

/** Returns the permission bits that `stat` reports for a writable file or directory that was given this mode. */
export function reportedMode(mode: number): number {
  return IS_WINDOWS ? 0o666 : mode;
}

/** Returns a path as it is written on Linux, so that a test can compare it with the same text on every system. */
export function withSlashes(path: string): string {
  return IS_WINDOWS ? path.replaceAll("\\", "/") : path;
}

/** The program `tar`. Git Bash puts another one first on the PATH, which takes the `C:` of a path for a remote host. */
export const TAR = IS_WINDOWS ? `${process.env["SystemRoot"]}\\System32\\tar.exe` : "tar";
