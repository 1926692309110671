// Run three instances with the same ASPEN_SECRET, each with a directory and a port of its own:
//   node embedded-nodes.ts data-1 127.0.0.1:7601 127.0.0.1:7601 127.0.0.1:7602 127.0.0.1:7603
import { setInterval } from "node:timers/promises";
import { open } from "aspen";

const [directory = "data", listen, ...peers] = process.argv.slice(2);
const aspen = await open({ directory, listen, peers, secret: process.env["ASPEN_SECRET"] });
for await (const _ of setInterval(200)) console.log(await aspen.counter("ticks").add(1));
