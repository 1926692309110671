// Runs a counter with `replicate` of any release. Each message from the parent process says how often to add 1, and is
// answered with the count.
import type * as Embedded from "@aspenjs/embedded";

const [module = "", directory = "", listen, ...peers] = process.argv.slice(2);
const { replicate } = (await import(module)) as typeof Embedded;
const counter = await replicate(
  { version: 1, initial: 0, apply: (count, by: number) => ({ state: count + by, result: count + by }) },
  { directory, listen, peers, secret: "ab".repeat(32) },
);
async function add(times: number): Promise<void> {
  for (let done = 0; done < times; done += 1) await counter.submit(1);
  process.send?.({ count: await counter.read(), isLeader: counter.isLeader });
}
process.on("disconnect", () => void counter.close());
process.on("message", (times: number) => void add(times));
await add(0);
