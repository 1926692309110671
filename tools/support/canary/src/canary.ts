import { fileURLToPath } from "node:url";

/** A bug planted on purpose: a process with this canary loads the source with one replacement. */
export interface Canary {
  readonly name: string;
  /** The source file that gets the bug, relative to the repository's root. */
  readonly file: string;
  /** The text that `replace` replaces. It must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

export interface CanaryLaunch {
  readonly execArgv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export const CANARY_VARIABLE = "ASPEN_CANARY";

/** How to start a Node.js process that has the canary's bug. */
export function canaryLaunch(canary: Canary): CanaryLaunch {
  return {
    execArgv: [`--import=${fileURLToPath(new URL("register.ts", import.meta.url))}`],
    // The bug is planted into a source file, so the threads of a test must not start from their built scripts.
    env: { [CANARY_VARIABLE]: JSON.stringify(canary), ASPEN_TEST_SCRIPTS: "sources" },
  };
}

/** The source with the bug in it. @throws Error when the canary does not fit the source */
export function plant(canary: Canary, source: string): string {
  const pieces = source.split(canary.find);
  const [before, after] = pieces;
  if (pieces.length !== 2 || before === undefined || after === undefined) {
    throw new Error(`canary ${canary.name}: its text occurs ${pieces.length - 1} times in ${canary.file}, not once`);
  }
  if (canary.find === canary.replace) throw new Error(`canary ${canary.name} changes nothing`);
  return before + canary.replace + after;
}
