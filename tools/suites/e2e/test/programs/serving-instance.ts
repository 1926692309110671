/** An embedded instance of any release. Its arguments are the module that exports `open`, and the options as JSON. */
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export type ServingInstance = typeof functions;

interface SessionStore {
  get(id: string): Promise<{ readonly user: string } | null>;
  set(id: string, session: object): Promise<void>;
  touch(id: string, session: object): Promise<void>;
  destroy(id: string): Promise<void>;
}

const [module = "", options = ""] = process.argv.slice(2);
const library = pathToFileURL(module).href;
const aspen = await ((await import(library)) as typeof Embedded).open(JSON.parse(options) as Embedded.OpenOptions);
const sessions = await openSessions();
const topic = aspen.topic<string>("topic");
const messages: string[] = [];
const subscription = await topic.subscribe();
void collect();
let hold: { release(): Promise<unknown> } | undefined;

const functions = {
  ready: async () => {},
  async lead() {
    await aspen.cluster.transferLeadership(aspen.nodeId);
    return (await aspen.cluster.currentState()).leader === aspen.nodeId;
  },
  putAll: (keys: readonly string[], mark: string) => Promise.all(keys.map((key) => aspen.put(key, key + mark))),
  getAll: (keys: readonly string[]) => Promise.all(keys.map((key) => aspen.get(key))),
  /** Writes each value to one key, and returns what a stale get finds right after each write. */
  async putAndGetStale(values: readonly string[]) {
    const found: string[] = [];
    for (const value of values) {
      await aspen.put("own", value);
      const { entry } = await aspen.store.get({ key: "own", consistency: "stale" });
      found.push(new TextDecoder().decode(entry?.value));
    }
    return found;
  },
  publish: (message: string) => topic.publish(message),
  messages: async (prefix: string) => messages.filter((message) => message.startsWith(prefix)),
  addJob: async (job: string) => void (await aspen.queue("jobs").add(job)),
  async takeJob() {
    const job = Promise.withResolvers<string>();
    const worker = aspen.queue<string>("jobs").work(job.resolve);
    await job.promise;
    await worker.close();
    return job.promise;
  },
  async lock() {
    hold = await aspen.lock("lock");
  },
  unlock: async () => void (await hold?.release()),
  signIn: (user: string) => sessions.set("id", { user, cookie: {} }),
  /** Reads and renews the session, as a request does, and returns its user. */
  async visit() {
    const session = await sessions.get("id");
    if (session !== null) await sessions.touch("id", session);
    return session?.user;
  },
  signOut: () => sessions.destroy("id"),
  async close() {
    await subscription[Symbol.asyncDispose]();
    await aspen.close();
  },
};
offer(functions);

async function collect(): Promise<void> {
  for await (const message of subscription) messages.push(message);
}

/**
 * Loads the session store of the same release. An earlier release is installed without the dependencies of its adapters,
 * so they take Aspen's packages from that release's library, and express-session from the checkout.
 */
async function openSessions(): Promise<SessionStore> {
  const adapters = new URL("../../adapters/src/", library).href;
  const checkout = new URL("../../../../../packages/adapters/package.json", import.meta.url).href;
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier.startsWith(".") || context.parentURL?.startsWith(adapters) !== true) {
        return next(specifier, context);
      }
      return next(specifier, { ...context, parentURL: specifier.startsWith("@aspenjs/") ? library : checkout });
    },
  });
  const { AspenStore } = (await import(`${adapters}express-session/index.ts`)) as {
    AspenStore: new (client: Embedded.AspenClient) => SessionStore;
  };
  hooks.deregister();
  return new AspenStore(aspen);
}
