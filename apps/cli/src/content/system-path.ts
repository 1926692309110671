import { isAbsolute, resolve, sep } from "node:path";

/**
 * Makes a path absolute as the operating system would. Unlike `resolve`, it keeps a trailing slash, which asks for a
 * directory, and keeps `..`, which after a symbolic link means the parent of the link's target.
 */
export function systemPath(workingDirectory: string, path: string): string {
  // Windows resolves `..` textually, without following links, so `resolve` is right there.
  if (process.platform === "win32") return resolve(workingDirectory, path);
  if (isAbsolute(path)) return path;
  return workingDirectory.endsWith(sep) ? workingDirectory + path : workingDirectory + sep + path;
}
