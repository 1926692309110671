// Run three instances with the same ASPEN_SECRET, each with a directory and a port of its own:
//   node replicated-counter.ts data-1 127.0.0.1:7601 127.0.0.1:7601 127.0.0.1:7602 127.0.0.1:7603
import { setTimeout as sleep } from "node:timers/promises";
import { replicate } from "aspen";

const [directory = "counter", listen, ...peers] = process.argv.slice(2);
const counter = await replicate(
  { initial: 0, apply: (count, by: number) => ({ state: count + by, result: count + by }) },
  { directory, listen, peers, secret: process.env["ASPEN_SECRET"] },
);
for (;;) {
  console.log(await counter.submit(1), counter.isLeader ? "leader" : "follower");
  await sleep(200);
}
