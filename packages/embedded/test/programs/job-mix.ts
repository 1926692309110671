/** A service whose jobs use all features of a queue. It prints a line for each event, and closes its client at SIGTERM. */
import { writeSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { open } from "../../src/index.ts";

const [directory = "", options = ""] = process.argv.slice(2);
const { quotaBytes, rateLimit } = JSON.parse(options);
const print = (...words: unknown[]): void => void writeSync(1, `${words.join(" ")}\n`);

const aspen = await open({ directory, config: { quotaBytes } });
process.once("SIGTERM", () => void aspen.close());
const queue = aspen.queue<{ kind: string }>("orders", { keep: { completed: { count: 20, ageMs: 60_000 } } });
const startMs = performance.now();
queue.work(
  async ({ kind }, { id, attempt, step, sleep, progress, signal, tx }) => {
    print("start", id, performance.now() - startMs);
    const once = async (name: string): Promise<void> => {
      await step(name, () => print("run", id, name));
      print("stored", id, name);
    };
    await once("charge");
    if (kind === "sleeps") await sleep("cool-off", 50);
    if (kind === "fails" && attempt === 1) throw new Error("the first attempt fails");
    if (kind === "slow") await Promise.all([progress(50), delay(200, undefined, { signal })]);
    if (kind === "parallel") await Promise.all([once("pack"), once("label")]);
    await once("ship");
    tx.add(`ended/${id}`, 1);
    if (kind === "conflicts") tx.put("total", String(Number((await tx.get("total")) ?? 0) + 1));
  },
  { concurrency: 8, ttlMs: 1_000, rateLimit, onError: () => undefined },
);
await queue.untilEmpty().then(
  () => aspen.close().then(() => print("drained")),
  (error) => {
    if (error.code !== "shutting_down") throw error;
  },
);
