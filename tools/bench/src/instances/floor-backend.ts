import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { NODE_THREAD_NAME } from "../harness/process-usage.ts";
import type { Backend } from "./backend.ts";
import type { FloorOptions } from "./floor-node.ts";

/** Starts a node of the floor, which `floor-node.ts` explains. The puts of one tick form a batch, as in Aspen. */
export async function openFloor(options: FloorOptions): Promise<Backend> {
  const node = new Worker(new URL("floor-node.ts", import.meta.url), { name: NODE_THREAD_NAME, workerData: options });
  const pairs: [key: string, value: string][] = [];
  const unconfirmed: (() => void)[] = [];
  let confirmed = Promise.resolve();
  await once(node, "message");
  node.on("message", () => unconfirmed.shift()?.());
  return {
    put(key, value) {
      if (pairs.push([key, value]) === 1) {
        confirmed = new Promise((resolve) => void unconfirmed.push(resolve));
        process.nextTick(() => node.postMessage(JSON.stringify(pairs.splice(0))));
      }
      return confirmed;
    },
    lead: async () => {},
    get: refuse,
    staleGet: refuse,
    publish: refuse,
    subscribe: refuse,
    addJob: refuse,
    work: refuse,
    lock: refuse,
    sessionStore: refuse,
  };
}

function refuse(): Promise<never> {
  return Promise.reject(new Error("the floor can only put"));
}
