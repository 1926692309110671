/**
 * Returns a random session name that ends with the machine's version. The version is in the name, and not in a field of
 * its own, so that nodes of release 0.3.0 keep it in their snapshots too.
 */
import { AspenError, type Random } from "@aspenjs/runtime";
import type { Session } from "../wire/snapshot.ts";
import type { AnyMachine } from "./user-state.ts";

export function sessionName(random: Random, { version = 0 }: AnyMachine): string {
  return `${Buffer.from(random.bytes(12)).toString("base64")}.${version}`;
}

/**
 * Refuses a machine that is older than the state.
 * @throws AspenError `conflict` if every node has started with a higher version
 */
export function assertVersion({ version = 0 }: AnyMachine, sessions: readonly Session[]): void {
  const reached = Math.min(...sessions.map(({ session }) => Number(session.split(".")[1] ?? 0)));
  if (sessions.length === 0 || version >= reached) return;
  const problem = `the state belongs to version ${reached} of the machine, and this is version ${version}`;
  throw new AspenError("conflict", `${problem}: start version ${reached} or a later one`);
}
