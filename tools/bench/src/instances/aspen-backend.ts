import type { AspenClient } from "@aspenjs/client";
import type { Store } from "express-session";
import { leadThreeVoters, openInstalled, PACKAGE } from "../harness/installed-aspen.ts";
import type { Backend } from "./backend.ts";

interface SessionAdapter {
  readonly AspenStore: new (aspen: AspenClient, options: { disableTouch: boolean }) => Store;
}

/** Opens a node with the package that is installed in the project. */
export async function openAspen(project: string, options: object): Promise<Backend> {
  const aspen = await openInstalled(project, options);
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
      const handle = await aspen.lock("lock");
      return () => handle.release();
    },
    async sessionStore(disableTouch) {
      const { AspenStore } = (await import(`${PACKAGE}/adapters/express-session`)) as SessionAdapter;
      return new AspenStore(aspen, { disableTouch });
    },
    lead: () => leadThreeVoters(aspen),
  };
}
