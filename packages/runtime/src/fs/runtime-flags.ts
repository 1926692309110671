/**
 * Checks the flags of Node.js up front. It refuses what they would make fail later, and what they forbid but cannot
 * prevent in Aspen's threads.
 */
import { AspenError } from "../errors/aspen-error.ts";

/** @throws AspenError `unsupported` if the driver of SQLite cannot compile the functions with which it builds rows */
export function assertSqliteCanRun(): void {
  try {
    process.getBuiltinModule("node:vm").runInThisContext('Function("")');
  } catch (cause) {
    const remedy =
      "start Node.js without --disallow-code-generation-from-strings, or use connect, which needs no SQLite";
    throw new AspenError("unsupported", `better-sqlite3 generates code from strings: ${remedy}`, { cause });
  }
}

/**
 * Whether the program may read and write everything below the directory. It may, unless it runs with `--permission`.
 */
export function mayUseDirectory(directory: string): boolean {
  return missingDirectoryFlags(directory).length === 0;
}

/**
 * Checks that `--permission` allows everything that a node does. The node runs in threads and native code to which that
 * flag does not apply, so it would otherwise bypass the restrictions.
 * @throws AspenError `forbidden`, with the flags that are missing
 */
export function assertNodeIsPermitted(directory: string, usesSockets: boolean): void {
  if (!("permission" in process)) return;
  const scopes = { worker: "worker", addon: "addons", child: "child-process", ...(usesSockets && { net: "net" }) };
  const missing = Object.entries(scopes).flatMap(([scope, flag]) =>
    process.permission.has(scope) ? [] : `--allow-${flag}`,
  );
  missing.push(...missingDirectoryFlags(directory));
  if (missing.length === 0) return;
  throw new AspenError("forbidden", `under --permission, a node in ${directory} also needs ${missing.join(" ")}`, {
    retryable: false,
  });
}

export function missingDirectoryFlags(directory: string): string[] {
  if (!("permission" in process)) return [];
  // Without the star, a flag covers the content of a directory only if that exists when the program starts.
  const isPermitted = (access: string): boolean => process.permission.has(`fs.${access}`, `${directory}/any/file`);
  return ["read", "write"].flatMap((access) => (isPermitted(access) ? [] : `--allow-fs-${access}="${directory}/*"`));
}
