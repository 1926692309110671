import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { open } from "aspen";

const [name = "b", logStore] = process.argv.slice(2);

const aspen = await open({
  directory: `data/${name}`,
  backends: "./unix-transport.ts", // exports only `transport`, so the log is in a built-in store
  logStore: logStore === "lmdb" ? "lmdb" : "segments",
  listen: `/unix/${name}`,
  peers: ["/unix/a", "/unix/b", "/unix/c"],
  secret: process.env["ASPEN_SECRET"],
  onWaiting: (reason) => console.log(`waiting: ${reason}`),
});

const stopping = new AbortController();
process.once("SIGINT", () => stopping.abort());
while (!stopping.signal.aborted) {
  const key = `${name}/${randomUUID()}`;
  await aspen.put(key, "here").then(
    () => console.log(`stored ${key}`),
    (error: unknown) => console.log(`not acknowledged: ${String(error)}`),
  );
  await delay(200);
}
await aspen.close();
