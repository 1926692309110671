/** Calls, rescues and lost responses that overlap with the start or the end of a suspension in memory (QW7). */
import { describe, expect, test } from "vitest";
import { sleep as delay } from "./queue-world.ts";
import { withJob } from "./sleep-world.ts";

const NAP_MS = 50_000;
const PREFIX = "coordination/queue/q/";

const stepsOf = (step) => (step?.kind === "transaction" ? step.success.flatMap(stepsOf) : [step]);
const writes = (kind, folder) => (call) =>
  stepsOf(call.command).some((step) => step?.kind === kind && (step.key ?? step.prefix).includes(`/${folder}/`));

/** Holds up the client's next matching call, before or after its effect. @returns a function that lets it go on */
function holdNext(client, when, matches) {
  const { promise, resolve } = Promise.withResolvers();
  const others = client.intercept ?? ((_, apply) => apply());
  let isHeld = false;
  client.intercept = async (call, apply) => {
    if (isHeld || !matches(call)) return others(call, apply);
    isHeld = true;
    if (when === "before") await promise;
    const result = await apply();
    await promise;
    return result;
  };
  return () => {
    expect(isHeld).toBe(true);
    resolve();
  };
}

/**
 * Lets a worker's transaction take effect, but responds as if it were a second try, which fails at the worker's guard.
 * @returns a function that lets through the transaction with which the worker repeats it after reading its jobs
 */
function loseResponse(client, matches) {
  let count = 0;
  client.intercept = (call, apply) => (matches(call) && (count += 1) === 1 ? apply().then(apply) : apply());
  return holdNext(client, "before", (call) => count === 1 && matches(call));
}

/** A job whose handler naps once. `attempts` has the attempt of each run that got past the nap. */
async function withNap() {
  const scene = await withJob();
  const attempts = [];
  const nap = async (_, { sleep, attempt }) => {
    await sleep("nap", NAP_MS);
    attempts.push(attempt);
  };
  const join = () => {
    const client = scene.world.client();
    return { client, queue: client.co.queue("q") };
  };
  return { ...scene, attempts, nap, join };
}

describe("a call that has read a job before the job was suspended in memory", () => {
  test("does not clear it as an active job", async () => {
    const { world, client, queue, nap, join } = await withNap();
    const caller = join();
    const storeRecord = holdNext(client, "before", writes("set", "rests"));
    const sendClear = holdNext(caller.client, "before", writes("delete", "active"));
    queue.work(nap);
    await world.advance(100);
    const cleared = caller.queue.clear({ states: ["active"] });
    await world.advance(100);
    storeRecord();
    await world.advance(100);
    sendClear();
    expect(await world.settle(cleared)).toBe(0);
  });
});

describe("a call that has found a suspended job just before it moved to the wait queue", () => {
  test("removes it, also under a generated id", async () => {
    const { world, queue, nap, join } = await withNap();
    const { id } = await world.settle(queue.add("other"));
    const worker = queue.work(nap);
    await world.advance(100);
    const caller = join();
    const readRecord = holdNext(caller.client, "before", ({ method }) => method === "get");
    const removed = caller.queue.remove(id);
    await world.advance(100);
    await world.settle(worker.close());
    readRecord();
    expect(await world.settle(removed)).toBe(true);
  });
});

describe("a worker's transaction that is repeated after a lost response", () => {
  test("stores nothing for a suspended job that was cancelled meanwhile", async () => {
    const { world, client, queue, join } = await withNap();
    const repeat = loseResponse(client, writes("set", "rests"));
    // The response for the second progress is lost too, so that it is sent again in one transaction with the record.
    const others = client.intercept;
    const isProgress = (call) =>
      writes("set", "job-data")(call) && !["waits", "rests"].some((folder) => writes("set", folder)(call));
    client.intercept = (call, apply) =>
      isProgress(call)
        ? apply()
            .then(() => delay(world, 10))
            .then(apply)
        : others(call, apply);
    queue.work(async (_, { sleep, progress }) => {
      void progress(1).then(() => progress(2));
      await sleep("nap", NAP_MS);
    });
    await world.advance(2_000);
    expect(await world.keys(`${PREFIX}rests/`)).toHaveLength(1);
    await world.settle(join().queue.cancel("a"));
    repeat();
    await world.advance(100);
    expect(await world.keys(`${PREFIX}job-data/`)).toEqual([]);
  });

  test("does not undo the wake of a sleep that it has stored", async () => {
    const { world, client, queue, nap, attempts, join } = await withNap();
    const repeat = loseResponse(client, writes("set", "waits"));
    queue.work(nap);
    await world.advance(2_000);
    expect(await world.settle(join().queue.wake("a", { sleep: "nap" }))).toBe(true);
    // The worker stops for good as soon as its next transaction has taken effect.
    client.intercept = (_, apply) => apply().then((result) => (result.succeeded && client.pause(), result));
    repeat();
    await world.advance(2_000);
    await world.revokeLeases();
    join().queue.work(nap);
    await world.advance(5_000);
    expect(attempts).toHaveLength(1);
  });
});

describe("a worker that loses its lease", () => {
  test("keeps a job that it has taken back, although an earlier read found it gone", async () => {
    const { world, client, queue, nap, attempts, join } = await withNap();
    const storeRecord = holdNext(client, "before", writes("set", "rests"));
    let hasSent = false;
    const startWatch = holdNext(client, "before", (call) => {
      hasSent ||= writes("set", "waits")(call);
      return hasSent && call.method === "scan";
    });
    queue.work(nap);
    await world.advance(100);
    await world.settle(queue.pause());
    await world.revokeLeases();
    const rescuer = join().queue.work(nap);
    await world.advance(100);
    await world.settle(rescuer.close());
    expect(await world.keys(`${PREFIX}jobs/active/`)).toEqual([]);
    const finishRead = holdNext(client, "after", ({ method }) => method === "getMulti");
    startWatch();
    await world.advance(100);
    storeRecord();
    await world.advance(1_000);
    finishRead();
    await world.settle(queue.resume());
    await world.advance(NAP_MS);
    expect(attempts).toEqual([1]);
  });

  test("twice during one rescue costs its suspended job no attempt", async () => {
    const { world, client, queue, nap, attempts, join } = await withNap();
    queue.work(nap);
    await world.advance(100);
    client.pause();
    await world.revokeLeases();
    const rescuer = join();
    const [send, response] = [Promise.withResolvers(), Promise.withResolvers()];
    rescuer.client.intercept = async (call, apply) => {
      if (!writes("append", "jobs")(call)) return apply();
      const result = await send.promise.then(apply);
      await response.promise;
      return result;
    };
    rescuer.queue.work(nap);
    await world.advance(100);
    client.resume();
    await world.advance(1_000);
    send.resolve();
    await world.advance(100);
    client.pause();
    await world.revokeLeases();
    response.resolve();
    await world.advance(NAP_MS);
    expect(attempts).toEqual([1]);
  });
});

test("a job that is woken in a paused queue is due at once, although its worker closes", async () => {
  const { world, queue, nap, attempts, wake } = await withNap();
  const worker = queue.work(nap);
  await world.advance(100);
  await world.settle(queue.pause());
  await wake({ sleep: "nap" });
  await world.advance(100);
  await world.settle(worker.close());
  await world.settle(queue.resume());
  queue.work(nap);
  await world.advance(100);
  expect(attempts).toEqual([1]);
});
