import { AspenError } from "@aspenjs/runtime";
import { versionOfSession } from "./session-version.ts";
import type { Session } from "../wire/snapshot.ts";
import type { AnyMachine } from "./user-state.ts";

/**
 * Refuses a machine that is older than the state.
 * @throws AspenError `conflict` if every node has started with a higher version
 */
export function assertVersion({ version = 0 }: AnyMachine, sessions: readonly Session[]): void {
  const reached = Math.min(...sessions.map(({ session }) => versionOfSession(session)));
  if (sessions.length === 0 || version >= reached) return;
  const problem = `the state belongs to version ${reached} of the machine, and this is version ${version}`;
  throw new AspenError("conflict", `${problem}: start version ${reached} or a later one`);
}
