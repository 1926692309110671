import type * as Embedded from "@aspenjs/embedded";
import { AspenError } from "@aspenjs/runtime";

/**
 * Loads the optional peer with which an adapter makes a client of its own.
 * @param adapter what the error calls the adapter
 * @param alternative the call that takes the user's client instead
 */
export async function importAspen(adapter: string, alternative: string): Promise<typeof Embedded> {
  // Bundlers accept a missing package only if its import is inside `try`.
  try {
    return await import("@aspenjs/embedded");
  } catch (cause) {
    const remedy = `run "npm install @aspenjs/embedded", or give ${alternative} a client`;
    throw new AspenError("unsupported", `${adapter} cannot load Aspen to make its own client; ${remedy}`, { cause });
  }
}
