import { assertNoSurplus } from "@aspenjs/kv/internal";
import { outsideContext } from "@aspenjs/runtime/internal";
import type { MemoryClient, OpenMemoryOptions } from "./memory/memory-client.ts";
import { startRealTimer } from "./system/real-timer.ts";

/**
 * Opens an empty store in memory, for tests. It has the whole client, and a clock that stands still until the test
 * advances it. Each call opens a store of its own.
 * @throws AspenError `invalid_request` if an option is wrong
 * @example
 * const aspen = await openMemory();
 * await aspen.put("session", "ada", { ttlMs: 1_000 });
 * await aspen.clock.advance(1_000);
 * await aspen.get("session"); // undefined
 */
export async function openMemory(options: OpenMemoryOptions = {}): Promise<MemoryClient> {
  assertNoSurplus<typeof openMemory>("openMemory", 1, arguments);
  const { MemoryCluster } = await outsideContext(() => import("./memory/memory-cluster.ts"));
  return outsideContext(() => MemoryCluster.open(options, startRealTimer));
}
