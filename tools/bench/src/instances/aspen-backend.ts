import { registerHooks } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { AspenClient } from "@aspenjs/client";
import type { Store } from "express-session";
import type { Backend } from "./backend.ts";

interface Library {
  readonly open: (options: object) => Promise<AspenClient & { readonly nodeId: number }>;
}

interface SessionAdapter {
  readonly AspenStore: new (aspen: AspenClient) => Store;
}

const PACKAGE = "aspen";

/** Opens a node with the package that is installed in the project. */
export async function openAspen(project: string, options: object): Promise<Backend> {
  resolveFrom(project);
  const aspen = await ((await import(PACKAGE)) as Library).open(options);
  const topic = aspen.topic("topic");
  const queue = aspen.queue("jobs");
  const decoder = new TextDecoder();
  return {
    put: (key, value) => aspen.put(key, value),
    get: (key) => aspen.get(key),
    staleGet: async (key) => decoder.decode((await aspen.store.get({ key, consistency: "stale" })).entry?.value),
    publish: () => topic.publish("message"),
    async subscribe(onMessage) {
      const subscription = await topic.subscribe();
      const reading = (async () => {
        for await (const _ of subscription) onMessage();
      })();
      return () => Promise.all([subscription[Symbol.asyncDispose](), reading]);
    },
    addJob: () => queue.add("job"),
    async work(onJob) {
      const worker = queue.work(onJob);
      return () => worker.close();
    },
    async lock() {
      const hold = await aspen.lock("lock");
      return () => hold.release();
    },
    async sessionStore() {
      const { AspenStore } = (await import(`${PACKAGE}/adapters/express-session`)) as SessionAdapter;
      return new AspenStore(aspen);
    },
    async lead() {
      const { leader, membership } = await aspen.cluster.currentState();
      if (membership.voters.length !== 3) throw new Error("the cluster does not have three voters");
      if (leader !== aspen.nodeId) await aspen.cluster.transferLeadership(aspen.nodeId);
    },
  };
}

/** Takes Aspen from the project, and gives its adapter the `express-session` of this tool, which the project may lack. */
function resolveFrom(project: string): void {
  const parents = new Map([
    [PACKAGE, pathToFileURL(resolve(project, "index.js")).href],
    ["express-session", import.meta.url],
  ]);
  registerHooks({
    resolve(specifier, context, next) {
      const parentURL = parents.get(specifier.split("/")[0] ?? "") ?? context.parentURL;
      return next(specifier, { ...context, parentURL });
    },
  });
}
