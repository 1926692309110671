/** One instance of a service under load. It prints a line for each acknowledgement, and closes at SIGTERM. */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { open } from "../../src/index.ts";

const [name, options] = process.argv.slice(2);
const aspen = await open({
  ...JSON.parse(options),
  callDeadlineMs: 60_000,
  onWaiting: (why) => console.log(`waiting ${why}`),
});
await aspen.documents.create("notes").catch((error) => {
  if (error.code !== "conflict") throw error;
});
const notes = aspen.documents.open("notes");
const queue = aspen.queue<string>("mail", { attempts: 10 });
const worker = queue.work(async (id) => void (await aspen.put(`job/${id}`, id)), { concurrency: 4 });

const entryOf = (id) => id.padEnd(id.endsWith("0") ? 10_000 : 0);
const KINDS = {
  key: {
    pauseMs: 50,
    write: (id) => aspen.put(`key/${id}`, id),
    has: async (id) => (await aspen.get(`key/${id}`)) === id,
  },
  large: {
    pauseMs: 4_000,
    write: (id) => aspen.put(`large/${id}`, id.padEnd(1_100_000)),
    has: async (id) => (await aspen.get(`large/${id}`)) === id.padEnd(1_100_000),
  },
  entry: {
    pauseMs: 400,
    write: (id) => notes.put(id, entryOf(id)),
    has: async (id) => new TextDecoder().decode((await notes.get(id))?.value) === entryOf(id),
  },
  job: { pauseMs: 400, write: (id) => queue.add(id), has: async (id) => (await aspen.get(`job/${id}`)) === id },
};

let isWriting = true;
const woken = Promise.withResolvers();
const writers = Object.entries(KINDS).map(async ([kind, { pauseMs, write }]) => {
  for (let count = 0; isWriting; count += 1) {
    await write(`${name}-${count}`);
    console.log(`acknowledged ${kind} ${name}-${count}`);
    // Each new instance fetches all data. At a steady rate, every step of a slow deploy would take longer than the
    // last.
    await Promise.race([sleep(pauseMs * (1 + performance.now() / 20_000), undefined, { ref: false }), woken.promise]);
  }
});

async function stopWriting() {
  isWriting = false;
  woken.resolve();
  await Promise.all(writers);
}

const questions = createInterface({ input: process.stdin });
process.once("SIGTERM", () => questions.close());
console.log(`ready ${aspen.nodeId}`);
for await (const question of questions) {
  await stopWriting();
  const missing = [];
  for (const [kind, id] of JSON.parse(question)) if (!(await KINDS[kind].has(id))) missing.push([kind, id]);
  const { voters, learners } = (await aspen.cluster.currentState()).membership;
  console.log(`answer ${JSON.stringify({ missing, voters, learners })}`);
}
await stopWriting();
await worker.close();
await aspen.close();
process.stdin.destroy();
