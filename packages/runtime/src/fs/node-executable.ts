/** The runtime executable that runs the scripts of Aspen's child processes. */
import { AspenError } from "../errors/aspen-error.ts";

export interface NodeExecutable {
  readonly command: string;
  /** What the process needs in its environment. */
  readonly variables: Readonly<Record<string, string>>;
}

const VARIABLE = "ASPEN_NODE_EXECUTABLE";

/** Whether `process.execPath` is the user's program with a runtime in it, and not the runtime alone. */
export function isSingleExecutable(): boolean {
  const { Bun, Deno } = globalThis as {
    readonly Bun?: { readonly isStandaloneExecutable?: boolean };
    readonly Deno?: { readonly build: { readonly standalone?: boolean } };
  };
  if (Bun !== undefined) return Bun.isStandaloneExecutable === true;
  if (Deno !== undefined) return Deno.build.standalone === true;
  // The bundler `pkg` sets `process.pkg` in the executables that it builds.
  return "pkg" in process || process.getBuiltinModule("node:sea").isSea();
}

/** @throws AspenError `unsupported` if starting `process.execPath` would run the user's program a second time */
export function nodeExecutable(): NodeExecutable {
  // With these variables, Electron and an executable that Bun has compiled behave as the runtime alone.
  const variables = {
    ...("electron" in process.versions && { ELECTRON_RUN_AS_NODE: "1" }),
    ...("bun" in process.versions && { BUN_BE_BUN: "1" }),
  };
  const chosen = process.env[VARIABLE] ?? "";
  if (chosen !== "") return { command: chosen, variables };
  if ("bun" in process.versions || !isSingleExecutable()) return { command: process.execPath, variables };
  const remedy = `set ${VARIABLE} to the path of node before the program opens Aspen`;
  throw new AspenError(
    "unsupported",
    `this needs a process of Node.js, which a single executable cannot start: ${remedy}`,
  );
}
