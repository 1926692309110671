import { assertNoSurplus } from "@aspenjs/kv/internal";
import type { Machine, Replicated, ReplicateOptions } from "@aspenjs/replicate";
import { outsideContext } from "@aspenjs/runtime/internal";
import { publicClass, sync, passThrough } from "@aspenjs/store-kit/internal";

/**
 * Replicates a state machine of your own between the instances of an application. Resolves when this node is up to date and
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
  const replicated = await loaded.replicate(machine, options);
  // The table is applied here and to the instance, so that `@aspenjs/replicate` alone does not depend on `store-kit`.
  publicClass({ submit: passThrough(2), read: passThrough(2), readLocal: sync(1), changes: sync(2) }, replicated);
  return replicated;
}
