import type { AspenClient } from "@aspenjs/client";
import { withPrimitives } from "@aspenjs/client/internal";
import { MemoryDisk } from "@aspenjs/log-store/memory";
import { MemoryCluster } from "./memory-cluster.ts";

export const LEADER = 1;
export const ROUND_TRIP_MS = 2;

/**
 * A cluster in which only the syncs of the log and the messages between nodes take time. Its time is virtual, so the
 * duration of a call tells exactly for how many of them the call has waited.
 */
export class SlowCluster extends MemoryCluster {
  readonly #instances: AspenClient[] = [];

  async start(syncMs: number, nodeIds = [LEADER, 2, 3]): Promise<void> {
    this.network.setDelay({ kind: "fixed", ms: ROUND_TRIP_MS / 2 });
    for (const nodeId of nodeIds) {
      const onTransaction = (): void => void this.clock.setTimer(syncMs, () => logDisk.completeSync());
      const logDisk = new MemoryDisk({ sync: "manual", onTransaction });
      await this.startNode(nodeId, { logDisk });
    }
    await this.node(LEADER).controller.init(this.records(nodeIds));
    await this.pass(500);
  }

  /** Returns a client in the node's own process, as `open` does. */
  async instance(nodeId: number): Promise<AspenClient> {
    const client = withPrimitives(this.node(nodeId).createClient());
    this.#instances.push(client);
    await client.get("ready");
    return client;
  }

  async durationMsOf(call: () => Promise<unknown>): Promise<number> {
    const startMs = this.clock.nowMs();
    await call();
    return this.clock.nowMs() - startMs;
  }

  override async close(): Promise<void> {
    await Promise.all(this.#instances.map((client) => client.close()));
    await super.close();
  }
}
