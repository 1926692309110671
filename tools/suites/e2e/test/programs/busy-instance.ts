/**
 * One instance of a service. Its arguments are the module that exports `open`, a name, the options as JSON, and the
 * pause between writes. Until its input ends, it works on a queue, adds keys and jobs, and
 * prints how many are acknowledged. If any call fails, it exits with code 1.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";

const [module = "", name = "", options = "", pauseMs = ""] = process.argv.slice(2);
const { open } = (await import(pathToFileURL(module).href)) as typeof Embedded;
process.stdin.resume();

await using aspen = await open(JSON.parse(options) as Embedded.OpenOptions);
await aspen.put(`large/${name}`, name.padEnd(1_500_000, name));
await aspen.documents.create(name);
await aspen.documents.open(name).put("author", name);
const queue = aspen.queue<string>("jobs");
const worker = queue.work((job, { tx }) => tx.add(`done/${job}`, 1), { concurrency: 4 });
for (let count = 0; !process.stdin.readableEnded; count += 1) {
  // These concurrent writes are batched into one log entry.
  const key = `keys/${name}/${count}`;
  await Promise.all([aspen.put(key, "0"), aspen.put(key, "1"), queue.add(`${name}/${count}`)]);
  process.stdout.write(`${count + 1}\n`);
  await sleep(Number(pauseMs));
}
await worker.close();
