/** Uses all that a node starts by path, then meets a disk that fails. It prints what it has seen, and ends by itself. */
import { spawnSync } from "node:child_process";
import { open, type AspenError } from "@aspenjs/embedded";

async function main(): Promise<void> {
  const failure = Promise.withResolvers<AspenError>();
  const callDeadlineMs = 60_000;
  const aspen = await open({ directory: "data", listen: "127.0.0.1:0", callDeadlineMs, onError: failure.resolve });
  await aspen.store.write({ kind: "set", key: "large", value: new Uint8Array(9_000_000) });
  await aspen.cluster.triggerSnapshot();
  const { rows } = await aspen.sql.query({ sql: "select count(*) from kv" });
  const [own] = await aspen.listNodes();
  console.log(JSON.stringify({ rows, members: own?.addresses.length }));
  console.log(["SIGINT", "SIGTERM", "uncaughtException"].map((name) => process.listenerCount(name)).join());
  if (spawnSync("prlimit", [`--pid=${process.pid}`, "--fsize=1:"]).status === 0) {
    const refusal = await aspen.store.write({ kind: "set", key: "small", value: new Uint8Array(1) }).catch(String);
    const error = await failure.promise;
    const later = await aspen.store.get({ key: "small" }).catch((cause: unknown) => cause);
    console.log(typeof refusal === "string" && later === error ? error.message : "the failure was hidden");
  }
  await aspen.close();
}

void main();
