/** Four workers of `node:cluster` count, lock and watch in one directory. The owner of the node is killed again and again. */
import cluster from "node:cluster";
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const [module, killCount] = [process.argv[2], Number(process.argv[3])];
const { open, coordinate } = await import(module);
const options = { directory: "data", shared: true, callDeadlineMs: 60_000 };
/** The file orders the events of all processes, and survives them. */
const note = (...event) => appendFileSync("events", `${JSON.stringify([process.pid, ...event])}\n`);
const events = () =>
  readFileSync("events", "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));

async function work() {
  const aspen = await open(options);
  let isWorking = true;
  process.on("message", () => (isWorking = false));
  const watch = await aspen.store.watch({ filter: { kind: "prefix", prefix: "total" } });
  const watching = (async () => {
    for await (const { changes } of watch) for (const { entry } of changes) note("saw", entry.version);
  })();
  const locking = (async () => {
    const locks = coordinate(aspen.store, { ttlMs: 3_000 });
    for (; isWorking; await sleep(20)) {
      // On a slow machine, a takeover can outlast this short lease.
      const hold = await locks
        .lock("only")
        .catch((error) =>
          error.message.includes("could not be renewed in time") ? note("lost") : Promise.reject(error),
        );
      if (hold === undefined) continue;
      note("locked", hold.token);
      await sleep(5);
      note("leaves", hold.token, hold.isHeld);
      await hold.release();
    }
  })();
  for (; isWorking; await sleep(5)) {
    const startMs = performance.now();
    const success = ["total", `by/${process.pid}`].map((key) => ({ kind: "add", key, amount: 1 }));
    const { results } = await aspen.store.write({ kind: "transaction", compares: [], success, failure: [] });
    note("added", results[0].number, results[1].number, Math.round(performance.now() - startMs));
  }
  await locking;
  await watch.close();
  await watching;
  await aspen.close();
  cluster.worker.disconnect();
}

async function untilAllWork() {
  const from = events().length;
  for (let polls = 0; polls < 1_200; polls += 1) {
    await sleep(100);
    const recent = events().slice(from);
    const adding = new Set(recent.filter(([, kind]) => kind === "added").map(([pid]) => pid));
    if (adding.size === 4 && recent.some(([, kind]) => kind === "locked")) return;
  }
  throw new Error("the workers make no progress");
}

function judge(total) {
  const problems = [];
  const [own, seen, totals] = [new Map(), new Map(), new Set()];
  let [newestToken, pauseMsMax] = [0, 0];
  for (const [pid, kind, number, detail, pauseMs] of events()) {
    if (kind === "saw" && number !== (seen.get(pid) ?? number - 1) + 1) problems.push(`a watch jumps to ${number}`);
    if (kind === "saw") seen.set(pid, number);
    if (kind === "locked") newestToken = Math.max(newestToken, number);
    if (kind === "leaves" && detail && number !== newestToken) problems.push(`two holders at ${number}`);
    if (kind !== "added") continue;
    if (totals.has(number) || detail !== (own.get(pid) ?? 0) + 1) problems.push(`a wrong count at ${number}`);
    totals.add(number);
    own.set(pid, detail);
    pauseMsMax = Math.max(pauseMsMax, pauseMs);
  }
  // Each killed worker may have had one write under way.
  if (total < totals.size || total > totals.size + killCount) problems.push(`${total} of ${totals.size} are stored`);
  return {
    problems,
    total,
    watcherCount: seen.size,
    lostCount: events().filter(([, kind]) => kind === "lost").length,
    pauseMsMax,
  };
}

async function lead() {
  const exited = () => new Promise((resolve) => void cluster.once("exit", resolve));
  cluster.on("exit", (_worker, code) => code && process.exit(code));
  note("start");
  for (let count = 0; count < 4; count += 1) cluster.fork();
  await untilAllWork();
  for (let kills = 0; kills < killCount; kills += 1) {
    const { pid } = JSON.parse(readFileSync("data/node.json", "utf8"));
    Object.values(cluster.workers)
      .find((worker) => worker.process.pid === pid)
      .process.kill("SIGKILL");
    await exited();
    cluster.fork();
    await untilAllWork();
  }
  for (const worker of Object.values(cluster.workers)) worker.send("stop");
  for (let count = 0; count < 4; count += 1) await exited();
  const aspen = await open(options);
  console.log(JSON.stringify(judge(Number(await aspen.get("total")))));
  await aspen.close();
}

await (cluster.isPrimary ? lead() : work());
