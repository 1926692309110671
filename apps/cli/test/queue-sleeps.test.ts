/** What the queue commands show of sleeps and schedules, and which sleeps `aspen queue wake` ends. */
import { stripVTControlCharacters } from "node:util";
import { coordinate } from "@aspenjs/coordination";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, onTestFinished, test, vi } from "vitest";
import { MemoryHost, type MemoryHostOptions } from "./memory-host.ts";

const DAY_MS = 86_400_000;
const WAIT = { timeout: 60_000, interval: 5 };
const SLEEPS = { ada: ["trial"], bob: ["trial"], eve: ["\u001b[8m", "b"] };

/** A queue without workers, with three jobs that sleep, and three that are named after what they wait for. */
async function start() {
  const store = createMemoryKeyValueStore({ clock: createSystemClock() });
  const program = coordinate(store, { ttlMs: 120_000 });
  onTestFinished(() => program.close());
  const queue = program.queue("q", { backoff: { delayMs: DAY_MS, delayMsMax: DAY_MS } });
  /** Runs the jobs until all are delayed. Each job that gets past its first wait ends up in the sleep "later". */
  const work = async () => {
    const worker = queue.work(
      async (_job, { id, sleep, snooze }) => {
        if (id === "backoff") throw new Error("refused");
        if (id === "snooze") snooze(DAY_MS);
        await Promise.all((SLEEPS[id] ?? []).map((name) => sleep(name, 14 * DAY_MS)));
        await sleep("later", 30 * DAY_MS);
      },
      { onError: () => {} },
    );
    await vi.waitUntil(async () => (await queue.count("delayed")) === 6, WAIT);
    await worker.close();
  };
  await queue.addMany([...Object.keys(SLEEPS), "backoff", "snooze"], (id) => ({ id }));
  await queue.add("", { id: "delay", delayMs: DAY_MS });
  await work();
  const aspen = (line: string, options: MemoryHostOptions = {}) =>
    new MemoryHost({ store, variables: { ASPEN_TICKET: "a ticket" }, ...options }).run("queue", ...line.split(" "));
  const due = async () => (await queue.list("waiting")).jobs.map(({ id }) => id).toSorted();
  return { queue, work, aspen, due };
}

function answering(answer: () => Promise<string> | string): MemoryHostOptions {
  const read = async () => ({ kind: "line", text: await answer() }) as const;
  return { isTty: true, prompt: { read, onInterrupt: () => () => {}, close() {} } };
}

test.for(["ls q", "ls q --state delayed", "ls q --state all"])("%s tells sleeps from other waits", async (line) => {
  const { aspen } = await start();
  const { output } = await aspen(line);
  expect(output).toMatch(/^ada .* sleep "trial" +in 14 d 0 h /m);
  for (const kind of ["delay", "backoff", "snooze"]) {
    expect(output).toMatch(new RegExp(`^${kind} .* ${kind} +in `, "m"));
  }
  expect(output).not.toContain("\u001b");
  const { jobs } = JSON.parse((await aspen(`${line} -o json`)).output);
  expect(jobs.find(({ id }) => id === "ada")).toMatchObject({ state: "delayed", sleeps: [{ name: "trial" }] });
});

test.for(["ls q", "ls q --state delayed"])("%s names sleeps within 80 columns", async (line) => {
  const { queue, aspen } = await start();
  await queue.add("a job with a generated ID", { delayMs: DAY_MS });
  const output = stripVTControlCharacters((await aspen(line, { isTty: true, columns: 80 })).output);
  expect(output).toMatch(/^ada .*sleep/m);
  expect(output).toMatch(/"trial".*in 14 d/);
  expect(output).not.toMatch(/.{81}/);
});

test("show and wake name a sleep and its end, also in a paused queue", async () => {
  const { queue, aspen } = await start();
  expect((await aspen("show q ada")).output).toContain('its sleep "trial" ends in 14 d');
  expect((await aspen("show q snooze")).output).toContain("its snooze ends");
  await queue.pause();
  expect((await aspen("show q ada")).output).toMatch(/"trial" until \d{4}-/);
  expect((await aspen("wake q ada --sleep trial")).output).toMatch(/ended early:\n +sleep "trial"/);
});

test.for(["--all", "--all --yes"])("wake %s spares sleeps, and says so", async (flags) => {
  const { aspen, due } = await start();
  const { exitCode, output, errors } = await aspen(`wake q ${flags}`);
  expect([exitCode, output]).toEqual([0, "woken 3 jobs\n"]);
  expect(errors).toMatch(/spared the sleep of 3 jobs[^]*2 jobs: sleep "trial" until/);
  expect(errors).not.toContain("\u001b");
  expect(await due()).toEqual(["backoff", "delay", "snooze"]);
});

test.for([
  { words: "--all --include-sleeps", woken: ["ada", "backoff", "bob", "delay", "eve", "snooze"] },
  { words: "--all --sleep trial", woken: ["ada", "bob"] },
  { words: "ada bob --sleep trial", woken: ["ada", "bob"] },
])("wake $words changes nothing without a confirmation", async ({ words, woken }) => {
  const { aspen, due } = await start();
  const line = `wake q ${words}`;
  expect(await aspen(line)).toMatchObject({ exitCode: 2, errors: expect.stringMatching(/"trial"[^]*--yes/) });
  const declining = answering(() => "");
  expect((await aspen(line, declining)).exitCode).toBe(1);
  expect(await due()).toEqual([]);
  expect(JSON.parse((await aspen(`${line} --yes -o json`)).output).woken.toSorted()).toEqual(woken);
  expect(await due()).toEqual(woken);
});

test("waking one job says which sleeps have ended, and a wrong name ends nothing", async () => {
  const { queue, work, aspen, due } = await start();
  for (const id of ["ada", "backoff", "unknown"]) expect((await aspen(`wake q ${id} --sleep typo`)).exitCode).toBe(3);
  expect(await due()).toEqual([]);
  expect((await aspen("wake q ada --sleep trial")).output).toMatch(/^woken 1 job.*\n +sleep "trial" until/);
  for (const name of SLEEPS.eve) expect((await aspen(`wake q eve --sleep ${name}`)).exitCode).toBe(0);
  await work();
  expect((await aspen("wake q ada --sleep trial")).exitCode).toBe(3);
  for (const id of ["ada", "eve"]) expect((await queue.get(id))?.sleeps).toMatchObject([{ name: "later" }]);
});

test("a repeated wake ends the delay of a job, and not the sleep that follows", async () => {
  const { work, aspen, due } = await start();
  expect((await aspen("wake q delay")).exitCode).toBe(0);
  await work();
  expect(await aspen("wake q delay")).toMatchObject({
    exitCode: 3,
    errors: expect.stringMatching(/--sleep NAME[^]*"later"/),
  });
  expect(await due()).toEqual([]);
});

test("retry refuses an empty --error, which every dead letter would match", async () => {
  const { aspen } = await start();
  expect(await aspen("retry q --error ")).toMatchObject({ exitCode: 2, errors: expect.stringContaining("use --all") });
});

test("a sleep that begins while the question is open is not ended", async () => {
  const { queue, work, aspen, due } = await start();
  const slowly = answering(async () => {
    await queue.wake("ada", { sleep: "trial" });
    await work();
    return "y";
  });
  const { output } = await aspen("wake q ada bob --sleep trial -o json", slowly);
  expect(await due()).toEqual(["bob"]);
  expect(JSON.parse(output)).toMatchObject({ refused: ["ada"], endedSleeps: [{ id: "bob", name: "trial" }] });
});

test.for(["--all", "both"])("wake %s retries a step, and spares the sleep that is its timeout", async (words) => {
  const { queue, aspen } = await start();
  await queue.clear();
  await queue.add("", { id: "both" });
  const charge = vi.fn<() => Promise<never>>(() => Promise.reject(new Error("refused")));
  const retries = { attempts: 5, backoff: { delayMs: DAY_MS, delayMsMax: DAY_MS } };
  queue.work(
    (_job, { step, sleep }) => Promise.race([step("charge", charge, retries), sleep("timeout", 14 * DAY_MS)]),
    { onError: () => {} },
  );
  const untilTried = (count: number) =>
    vi.waitUntil(async () => charge.mock.calls.length === count && (await queue.count("delayed")) === 1, WAIT);
  await untilTried(1);
  await queue.pause();
  expect(JSON.parse((await aspen(`wake q ${words} -o json`)).output)).toMatchObject({
    woken: ["both"],
    endedSleeps: [],
  });
  await queue.resume();
  await untilTried(2);
  expect((await aspen("ls q")).output).toContain('backoff, sleep "timeout"');
});

test("schedules shows the last run, and the job that holds up the next", async () => {
  const { queue, aspen } = await start();
  await queue.schedule("often", { everyMs: 1_000, overlap: false }, "");
  queue.work((_job, { sleep }) => sleep("long", 14 * DAY_MS));
  await vi.waitUntil(async () => (await queue.count("delayed")) === 7, WAIT);
  expect((await aspen("schedules q")).output).toMatch(/ ago\n\noften is held up: its last job .* delayed; .* 14 d/);
});
