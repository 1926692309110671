/**
 * Plays the cases of `../contexts` in the directory that is its argument. For each case it prints one line of JSON with the callbacks
 * that ran in a wrong context or never. It needs `--expose-gc`.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { connect, open, openMemory, type AspenClient } from "../../src/index.ts";
import { CLIENT_CASES } from "../contexts/client-cases.ts";
import { PROGRAM_CASES } from "../contexts/program-cases.ts";
import { request, type Scene, type Spy } from "../contexts/scene.ts";

const USERS = ["ada", "bob", "cyd"];
const [directory = ""] = process.argv.slice(2);
let caseCount = 0;

function print(name: string, faults: Iterable<string>): void {
  console.log(JSON.stringify([name, [...new Set(faults)]]));
}

async function play(aspen: AspenClient, run: (scene: Scene) => Promise<unknown>): Promise<string[]> {
  const shared = `case${(caseCount += 1)}`;
  const faults: string[] = [];
  const uncalled = new Set<{ readonly callback: string }>();
  const sceneOf = (user: string): Scene => ({
    aspen,
    shared,
    own: `${user}-${shared}`,
    path: join(directory, `${user}-${shared}`),
    spy(callback) {
      const { promise: called, resolve } = Promise.withResolvers<void>();
      const entry = { callback };
      uncalled.add(entry);
      const spy = (value?: unknown): unknown => {
        const seen = request.getStore()?.user;
        if (seen !== user) faults.push(`${callback} of ${user} ran in the context of ${seen}`);
        uncalled.delete(entry);
        resolve();
        return value;
      };
      return Object.assign(spy, { called }) as Spy;
    },
  });
  await Promise.all(USERS.map((user) => request.run({ user }, run, sceneOf(user))));
  return [...faults, ...Array.from(uncalled, ({ callback }) => `${callback} never ran`)];
}

/** A first request opens the client and starts everything that is shared. Later ones keep that running. */
async function openInRequest(start: () => Promise<AspenClient>): Promise<[AspenClient, WeakRef<object>]> {
  const first = { user: "first" };
  const { aspen, end } = await request.run(first, async () => {
    const client = await start();
    const [hold, watch] = [await client.lock("first"), await client.watch("first")];
    const queue = client.queue("first");
    await Promise.all([client.update("first", () => "a"), queue.add(1), client.get("first")]);
    return { aspen: client, end: () => Promise.all([hold.release(), watch.close()]) };
  });
  await Promise.all([aspen.lock("later"), aspen.watch("later")]);
  await end();
  return [aspen, new WeakRef(first)];
}

async function isFreed(store: WeakRef<object>): Promise<boolean> {
  for (let attempt = 0; attempt < 20; attempt += 1) {
    await setTimeout(100);
    globalThis.gc?.();
    if (store.deref() === undefined) return true;
  }
  return false;
}

async function playClient(kind: string, start: () => Promise<AspenClient>): Promise<AspenClient> {
  const [aspen, first] = await openInRequest(start);
  print(`${kind}: the first request`, (await isFreed(first)) ? [] : ["its store is kept"]);
  for (const [name, run] of Object.entries(CLIENT_CASES)) print(`${kind}: ${name}`, await play(aspen, run));
  return aspen;
}

const node = await playClient("open", () => open({ directory: join(directory, "node"), listen: "127.0.0.1:0" }));
await (await playClient("openMemory", () => openMemory({ realTime: true }))).close();
for (const [name, run] of Object.entries(PROGRAM_CASES)) print(name, await play(node, run));
await node.deletePrefix("coordination/lock/");
const ticket = await node.issueTicket({ access: "admin" });
await (await playClient("connect", () => connect(ticket))).close();
await node.close();
