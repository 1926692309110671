import { assertNoSurplus, limitArguments } from "@aspenjs/kv/internal";
import type { Machine, Replicated, ReplicateOptions } from "@aspenjs/replicate";
import { outsideContext } from "@aspenjs/runtime/internal";

/**
 * Replicates a state machine of your own between the instances of a program. Resolves when this node is up to date and
 * can accept commands. With only `directory`, the node runs alone.
 * @example
 * const apply = (count: number, by: number) => ({ state: count + by, result: count + by }); await using counter = await
 * replicate({ initial: 0, apply }, { directory: "data" }); console.log(await counter.submit(1));
 */
export async function replicate<State, Command, Result = undefined>(
  machine: Machine<State, Command, Result>,
  options: ReplicateOptions,
): Promise<Replicated<State, Command, Result>> {
  assertNoSurplus<typeof replicate>("replicate", 2, arguments);
  const loaded = await outsideContext(() => import("@aspenjs/replicate"));
  return limitArguments(await loaded.replicate(machine, options), { submit: 2, read: 2 }, { readLocal: 1, changes: 2 });
}
