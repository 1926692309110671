/** Writes a file of so many MiB, reads it back, and prints what that took. */
import { randomBytes } from "node:crypto";
import { openS3Destination } from "../../src/index.ts";

const [bucket = "", folder = "", mebibytes] = process.argv.slice(2);
const { signal } = new AbortController();
const destination = await openS3Destination({ bucket, folder });
await destination.list("", signal);

async function* content() {
  const chunk = randomBytes(2 ** 20);
  for (let count = 0; count < Number(mebibytes); count += 1) yield chunk;
}

const before = process.memoryUsage.rss();
let growthBytes = 0;
let longestTurnCpuMs = 0;
let cpu = process.threadCpuUsage();
setInterval(() => {
  growthBytes = Math.max(growthBytes, process.memoryUsage.rss() - before);
  const { user, system } = process.threadCpuUsage(cpu);
  longestTurnCpuMs = Math.max(longestTurnCpuMs, (user + system) / 1000);
  cpu = process.threadCpuUsage();
}, 2).unref();
await destination.write("a", content(), signal);
const writeGrowthBytes = growthBytes;
let byteLength = 0;
for await (const chunk of destination.read("a", signal)) byteLength += chunk.length;
await destination.close();
console.log(JSON.stringify({ byteLength, writeGrowthBytes, growthBytes, longestTurnCpuMs }));
