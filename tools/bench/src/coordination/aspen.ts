import type { AspenClient } from "@aspenjs/client";
import { AspenCluster } from "../harness/aspen-cluster.ts";
import { repeat } from "../harness/callers.ts";
import { randomPut } from "../harness/load.ts";
import { JOB, type JobQueue, type Locker, type System } from "./system.ts";

const REMOVED_AT_A_TIME = 5_000;

export async function startAspen(): Promise<System> {
  const cluster = await AspenCluster.start();
  const client = await cluster.connect(60_000);
  const counter = client.counter("bench");
  const others: Promise<AspenClient>[] = [];
  return {
    queue: async (name) => queueOf(client, name),
    locker: async () => lockerOf(client),
    separateLocker: async (caller) => lockerOf(await (others[caller] ??= cluster.connect(60_000))),
    increment: () => counter.add(),
    put: () => randomPut(client.store),
    close: () => cluster.stop(),
  };
}

function lockerOf(client: AspenClient): Locker {
  return async (name) => {
    const handle = await client.lock(name);
    return () => handle.release();
  };
}

export function queueOf(client: AspenClient, name: string): JobQueue {
  const queue = client.queue(name);
  return {
    add: () => queue.add(JOB),
    addMany: (count, delayMs) =>
      queue.addMany(
        repeat(count, () => JOB),
        delayMs === undefined ? undefined : { delayMs },
      ),
    work: async (concurrency, handler) => {
      const worker = queue.work(handler, { concurrency });
      return () => worker.close();
    },
    close: async () => {
      const take = {
        kind: "move",
        from: `coordination/queue/${name}/`,
        limit: REMOVED_AT_A_TIME,
        keysOnly: true,
      } as const;
      for (;;) {
        const { results } = await client.store.write({
          kind: "transaction",
          compares: [],
          success: [take],
          failure: [],
        });
        if (results[0]?.kind !== "move" || !results[0].isTruncated) return;
      }
    },
  };
}
