/**
 * Records what callers write and read while a lone node gets a second instance, which becomes the leader and then
 * stays alone. Prints the verdict of the linearizability checker after the first phase that has a violation, or after
 * the last one.
 *
 *     node judged-reads.ts DIRECTORY PORT PORT
 */
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import threads from "node:worker_threads";
import {
  checkLinearizability,
  createMapModel,
  violationText,
  type MapInput,
  type MapOutput,
  type Operation,
} from "@aspenjs/linearizability";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { open, type AspenClient, type KeyValueEntry } from "../../src/index.ts";
import { observeRead } from "../immediate-reads.ts";

/** Transactions set or delete all of them. */
const GROUP = ["group/a", "group/b", "group/c"];
const EXPIRING = "expiring";
/** Together they are twice as large as the cache. */
const LARGE_KEYS = Array.from({ length: 100 }, (_, index) => `large/${index}`);
const LARGE_BYTES = 40_000;
const CACHE_BYTES = 2 * 1_048_576;
/**
 * Each of these lists of keys has a reader that never stops. A large key is among them, because the writer's own reads
 * seldom count as hits: the readers have used up the time slice by then, so those reads wait for the event loop.
 */
const READ_IN_LOOPS = [GROUP, GROUP.slice(-1), [EXPIRING], LARGE_KEYS.slice(0, 1)];
const TRANSACTIONS_PER_PHASE = 150;
const EXPIRIES_PER_PHASE = 3;

// `open` gives its thread no flags, and a planted bug must be loaded there too.
const planting = process.execArgv.filter((flag) => flag.startsWith("--import="));
threads.Worker = class extends threads.Worker {
  constructor(script: string | URL, options: threads.WorkerOptions = {}) {
    super(script, { ...options, execArgv: [...(options.execArgv ?? []), ...planting] });
  }
};

type Call = Operation<MapInput, MapOutput>;
const history: Call[] = [];
const random = new SeededRandom(1);
/** By phase, kind of key, and `hit` or `miss`. */
const counts: Record<string, number> = {};
let phase = "";
let lastValue = 0;

const valueOf = (entry: KeyValueEntry | undefined) => entry && Buffer.from(entry.value).toString().trimEnd();

function callOf(input: MapInput, invokedAt: number, output: MapOutput, position?: number): Call {
  const outcome = { kind: "returned", output, returnedAt: performance.now() } as const;
  return { processId: phase, input, invokedAt, outcome, ...(position === undefined ? {} : { position }) };
}

async function read(aspen: AspenClient, keys: readonly string[]): Promise<Call> {
  const [invokedAt, [key = ""]] = [performance.now(), keys];
  const { result, isHit } = await observeRead(
    keys.length > 1 ? aspen.store.getMulti({ keys }) : aspen.store.get({ key }),
  );
  const name = `${phase} ${key.split("/")[0]} ${isHit ? "hit" : "miss"}`;
  counts[name] = (counts[name] ?? 0) + 1;
  const position = result.revision + 0.5;
  if ("entry" in result) {
    return callOf({ kind: "get", key }, invokedAt, { kind: "value", value: valueOf(result.entry) }, position);
  }
  const entries = result.entries.flatMap((entry) => (entry ? [[entry.key, valueOf(entry) ?? ""] as const] : []));
  return callOf({ kind: "scan", keys }, invokedAt, { kind: "entries", entries }, position);
}

/** When reads in a row have the same result, the history keeps only the first and the last, which bound the others. */
async function keepReading(aspen: AspenClient, keys: readonly string[], isOver: () => boolean): Promise<void> {
  let [lastText, lastAt] = ["", -1];
  while (!isOver()) {
    const call = await read(aspen, keys);
    const text = JSON.stringify(call.outcome, (name, value) => (name === "returnedAt" ? undefined : value));
    if (text !== lastText) history.push(call);
    else if (lastAt < 0) lastAt = history.push(call) - 1;
    else history[lastAt] = call;
    if (text !== lastText) [lastText, lastAt] = [text, -1];
    if (random.below(4) === 0) await nextTurn();
  }
}

async function changeGroup(aspen: AspenClient): Promise<void> {
  const [invokedAt, text, isDeletion] = [performance.now(), String((lastValue += 1)), random.below(4) === 0];
  const value = Buffer.from(text);
  const success = GROUP.map((key) =>
    isDeletion ? ({ kind: "delete", key } as const) : ({ kind: "set", key, value } as const),
  );
  const { revision } = await aspen.store.write({ kind: "transaction", compares: [], success, failure: [] });
  const input: MapInput = isDeletion
    ? { kind: "deleteMany", keys: GROUP }
    : { kind: "setMany", entries: GROUP.map((key) => [key, text]) };
  history.push(callOf(input, invokedAt, { kind: "done" }, revision));
}

async function put(aspen: AspenClient, key: string, byteLength: number, ttlMs = Infinity): Promise<void> {
  const [invokedAt, value] = [performance.now(), String((lastValue += 1))];
  const { revision } = await aspen.put(key, value.padEnd(byteLength), { ttlMs });
  history.push(callOf({ kind: "set", key, value }, invokedAt, { kind: "done" }, revision));
}

/** An expiry is a deletion that has ended when a watch reports it. */
async function expireKeys(writer: AspenClient, reader: AspenClient): Promise<void> {
  const watch = await writer.watch(EXPIRING);
  const changes = watch[Symbol.asyncIterator]();
  for (let count = 0; count < EXPIRIES_PER_PHASE; count += 1) {
    const invokedAt = performance.now();
    await put(writer, EXPIRING, 0, 100);
    await changes.next();
    const { value: deletion } = await changes.next();
    history.push(callOf({ kind: "delete", key: EXPIRING }, invokedAt, { kind: "count", count: 1 }, deletion?.revision));
    history.push(await read(reader, [EXPIRING]));
  }
  await watch.close();
}

/** The load lasts for a fixed number of writes, and at least as long as the event. */
async function runPhase(name: string, writer: AspenClient, reader: AspenClient, event?: () => Promise<unknown>) {
  phase = name;
  let [isEventOver, isOver] = [false, false];
  const write = async (): Promise<void> => {
    for (let count = 0; count < TRANSACTIONS_PER_PHASE || !isEventOver; count += 1) {
      await changeGroup(writer);
      history.push(await read(reader, [random.pick(GROUP)]));
      await put(writer, LARGE_KEYS[count % LARGE_KEYS.length] ?? "", LARGE_BYTES);
      history.push(await read(reader, [random.pick(LARGE_KEYS.slice(0, count + 1))]));
    }
  };
  const readers = READ_IN_LOOPS.map((keys) => keepReading(reader, keys, () => isOver));
  await Promise.all([write(), Promise.all([expireKeys(writer, reader), event?.()]).then(() => (isEventOver = true))]);
  isOver = true;
  await Promise.all(readers);
  const model = createMapModel();
  const verdict = checkLinearizability(model, history);
  if (verdict.kind === "linearizable" && name !== "last") return;
  const text = verdict.kind === "violation" ? violationText(model, verdict.violation).slice(0, 4_000) : "";
  const report = { verdict: verdict.kind, phase, text, counts, callCount: history.length };
  await new Promise((resolve) => process.stdout.write(JSON.stringify(report), resolve));
  process.exit(0);
}

const [directory = "", ...ports] = process.argv.slice(2);
const peers = ports.map((port) => `127.0.0.1:${port}`);
const openInstance = (number: number) =>
  open({
    directory: join(directory, String(number)),
    listen: peers[number],
    peers: peers.slice(0, number + 1),
    secret: "ab".repeat(32),
    config: { cacheBytesMax: CACHE_BYTES },
    callDeadlineMs: 60_000,
    onWaiting() {},
  });

const first = await openInstance(0);
await runPhase("alone", first, first);
const joining = Promise.withResolvers<Awaited<ReturnType<typeof openInstance>>>();
await runPhase("joining", first, first, () => openInstance(1).then(joining.resolve));
const second = await joining.promise;
await runPhase("transfer", second, first, () => first.cluster.transferLeadership(second.nodeId));
await runPhase("following", second, first);
await runPhase("removal", second, second, () => second.cluster.removeNode(first.nodeId));
await runPhase("last", second, second);
