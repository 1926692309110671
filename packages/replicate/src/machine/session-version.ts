/** The version of a node's machine is stored at the end of its session name. */
import type { Random } from "@aspenjs/runtime";
import type { AnyMachine } from "./user-state.ts";

/** Returns a random session name that ends with the machine's version, such as `Vq3…xA.2` for version 2. */
export function sessionName(random: Random, { version = 0 }: AnyMachine): string {
  return `${Buffer.from(random.bytes(12)).toString("base64")}.${version}`;
}

/** Returns the version in a session name. A name without one stands for version 0. */
export function versionOfSession(name: string): number {
  return Number(name.split(".")[1] ?? 0);
}
