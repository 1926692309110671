import { mkdirSync, statSync } from "node:fs";
import module from "node:module";
import { homedir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";

const OWNER_ONLY = 0o700;
const OTHERS_WRITE = 0o022;

/**
 * Enables Node.js's compile cache in the user's cache directory, so that later starts are faster. If that directory
 * cannot be used, each start compiles the program again.
 */
export function useCompileCache(): void {
  // The cache is not used when the program runs from a checkout, because its sources keep changing.
  if (import.meta.url.endsWith(".ts")) return;
  const directory = ownCacheDirectory(process.env, findHome());
  // On a file system without modes, other users could put code into the directory.
  if (directory !== undefined && (statSync(directory).mode & OTHERS_WRITE) === 0) module.enableCompileCache(directory);
}

function findHome(): string {
  try {
    return homedir();
  } catch {
    // The user of a container may have neither `HOME` nor an entry in /etc/passwd.
    return "";
  }
}

/**
 * Returns the cache directory, which is created if it is missing, or `undefined` if it cannot be used. It must belong
 * to the current user, because the program runs the code in it, and under `sudo` the home may be another user's.
 */
export function ownCacheDirectory({ XDG_CACHE_HOME = "" }: NodeJS.ProcessEnv, home: string): string | undefined {
  const parent = isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : join(home, ".cache");
  if (!isAbsolute(parent)) return undefined;
  const directory = join(parent, "aspen");
  try {
    if (!isOwn(parent) && !isOwn(dirname(parent))) return undefined;
    mkdirSync(directory, { recursive: true, mode: OWNER_ONLY });
    return isOwn(directory) ? directory : undefined;
  } catch {
    return undefined;
  }
}

function isOwn(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.();
}
