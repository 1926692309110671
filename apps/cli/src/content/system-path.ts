import { isAbsolute, resolve, sep } from "node:path";

/**
 * The absolute path that the system would use for a relative one. Unlike `resolve`, it keeps a slash at the end, which
 * asks for a directory, and `..`, which after a symbolic link is the parent of the link's target.
 */
export function systemPath(workingDirectory: string, path: string): string {
  // Windows itself resolves paths as text.
  if (process.platform === "win32") return resolve(workingDirectory, path);
  if (isAbsolute(path)) return path;
  return workingDirectory.endsWith(sep) ? workingDirectory + path : workingDirectory + sep + path;
}
