import { coordinate } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { keyspaceOf } from "@aspenjs/store-kit/internal";
import { expect, test, vi } from "vitest";
import { MemoryDashboard, type MemoryDashboardOptions } from "../../../test/memory-dashboard.ts";

const HOSTILE = `a/\u001b[2J\n${"長".repeat(150)}`;

async function start(options: MemoryDashboardOptions = {}, prefix = "coordination/") {
  const memory = await MemoryDashboard.start(options);
  const as = (label: string) => coordinate(memory.store, { clock: memory.clock, label, prefix, ttlMs: 600_000 });
  const go = (command: string) => memory.press(":", ...Array.from(command), "enter");
  return { memory, as, go };
}

test("holders and waiters are shown, and deleting the holder lets the next one in", async () => {
  const { memory, as } = await start();
  await memory.clock.settle(as("first").lock("invoices"));
  const waiting = as("second").lock("invoices");
  await memory.clock.settle(as(HOSTILE).lock(HOSTILE));
  await memory.clock.settle(as("third").semaphore("uploads", { limit: 5 }).acquire());
  await memory.press("0");
  expect(memory.text).toMatch(/^a\/\\u001b\[2J.* lock +1 +0 /m);
  expect(memory.text).toMatch(/^invoices +lock +1 +1 +\S+ first/m);
  expect(memory.text).toMatch(/^uploads +semaphore +1\/5 +0/m);
  await memory.press("down");
  // A new row above does not move the selection to another lock.
  await memory.clock.settle(as("fourth").lock("b"));
  await memory.clock.advance(2_000);
  await memory.press("enter");
  expect(memory.text).toMatch(/^holds +first .*\nwaits +second /m);
  await memory.press("w", "d", "y");
  await memory.clock.settle(waiting);
  await memory.clock.advance(2_000);
  expect(memory.text).toMatch(/^holds +second /m);
});

test("dead letters are read, retried and deleted, and rates follow from the workers", async () => {
  const { memory, as, go } = await start({ keyPrefixes: ["billing/"] }, "billing/coordination/");
  const queue = as("mailer").queue<string>("mail", { attempts: 1 });
  for (const id of ["one", "two"]) await memory.clock.settle(queue.add(`job ${id}`, { id }));
  const worker = queue.work((job) => (job === "good" ? undefined : Promise.reject(new Error(HOSTILE))), {
    onError: () => undefined,
  });
  await go("queues");
  await memory.clock.settle(queue.addMany(Array.from({ length: 20 }, () => "good")));
  await memory.clock.advance(4_000);
  expect(memory.text).toMatch(/^mail +0 +0 +0 +2 +[1-9]\S* +\S+ +- +1$/m);
  await memory.press("o");
  expect(memory.text).toMatch(/^mailer +\S+ +\S+ +1 +20 +2 /m);
  await memory.clock.settle(worker.close());
  await memory.press("esc", "enter", "enter");
  expect(memory.text).toMatch(/JOB\n"job one"\n\nERROR\n.*a\/\\u001b\[2J/);
  await memory.press("esc", "r");
  expect(memory.text).toContain("press w to allow writes");
  await memory.press("w", "r", "y", "d", "y");
  expect(memory.text).toMatch(/1 waiting .*\[0 dead\]/);
});

test("Tab shows the jobs of each state, and a queue is paused, retried and cleared", async () => {
  const { memory, as, go } = await start();
  const queue = as("mailer").queue<string>("mail", { attempts: 1, keep: { completed: { count: 9 } } });
  for (const id of ["completed", "dead", "active", "waiting", "cancelled", "delayed"]) {
    await memory.clock.settle(queue.add(`is ${id}`, { id, delayMs: id === "delayed" ? 3_600_000 : 0 }));
  }
  queue.work(
    async (_job, { id, signal }) => {
      if (id === "dead") throw new TypeError("outer", { cause: new RangeError("inner") });
      if (id === "active") await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
    { onFail: () => undefined },
  );
  await memory.clock.settle(queue.cancel("cancelled"));
  await go("queues");
  await memory.press("w", "p", "y");
  expect(memory.text).toMatch(/^mail .* paused 1 /m);
  await memory.press("enter");
  for (const state of ["waiting", "delayed", "active", "completed", "cancelled", "dead"]) {
    await memory.press("tab");
    expect(memory.text).toMatch(new RegExp(`\\[1 ${state}\\][^]*^${state} .* "is ${state}"`, "m"));
  }
  await memory.press("enter");
  expect(memory.text).toMatch(/^TypeError: outer\n +at /m);
  await memory.press("esc", "R", "y", "tab", "tab", "r", "y", "tab", "enter", "d", "y");
  expect(memory.text).toMatch(/^state +cancelled$/m);
  await memory.press("esc", "shift-tab", "shift-tab", "C", "y", "enter");
  expect(memory.text).toContain("that is not 3");
  await memory.press("backspace", "3", "enter", "p", "y");
  expect(memory.text).toContain("[0 waiting] 0 delayed  0 active  1 completed  2 cancelled  0 dead");
  expect(await memory.clock.settle(queue.isPaused())).toBe(false);
});

test("dead jobs are retried by their error, a job says why it waits, and a schedule is stopped", async () => {
  const { memory, as, go } = await start();
  const queue = as("mailer").queue<string>("mail", { attempts: 1 });
  await memory.clock.settle(queue.schedule("yearly", { cron: "0 0 1 1 *" }, "report"));
  await memory.clock.settle(queue.addMany(["refused", "invalid"], (id) => ({ id })));
  const worker = queue.work((job, { step, fail }) => step("charge", () => 7).then(() => fail(new Error(job))), {
    onFail: () => undefined,
  });
  await memory.clock.settle(queue.untilEmpty());
  await memory.clock.settle(worker.close());
  await go("queues");
  await memory.press("w", "E", ...Array.from("refused"), "enter", "enter");
  expect(memory.text).toContain('whose error contains "refused"');
  await memory.press("y", "enter", "tab", "enter");
  expect(memory.text).toMatch(/refused[^]*no worker[^]*charge/);
  await memory.press("esc", "S");
  expect(memory.text).toMatch(/^yearly +0 0 1 1 \* .* - +noWorker/m);
  await memory.press("d", "y");
  expect(await memory.clock.settle(queue.schedules())).toEqual([]);
});

test("a sleep is named in the list and in the question, and a wake ends no sleep that was not shown", async () => {
  const { memory, as, go } = await start();
  const queue = as("billing").queue("q");
  await memory.clock.settle(queue.add(1, { id: "ada", delayMs: 3_600_000 }));
  queue.work(async (_job, { sleep }) => {
    for (const name of ["trial", "grace", "\u001b[2Jlast"]) await sleep(name, 14 * 86_400_000);
  });
  const confirmTooLate = async (options) => {
    await memory.clock.settle(queue.wake("ada", options));
    await memory.clock.advance(2_000);
    await memory.press("y");
    expect(memory.text).toContain("has moved on");
    await memory.clock.advance(2_000);
  };
  await go("queues");
  await memory.press("enter");
  expect(memory.text).toMatch(/^ada +0 +delay +in /m);
  await memory.press("w", "r");
  await confirmTooLate();
  expect(memory.text).toMatch(/^ada +0 +sleep "trial" +in 1[34]/m);
  await memory.press("r");
  expect(memory.text).toMatch(/sleep "trial" until[^]*14 d/);
  await confirmTooLate({ sleep: "trial" });
  expect(memory.text).toContain('sleep "grace"');
  await memory.press("r", "y");
  await memory.clock.advance(4_000);
  await memory.press("r");
  expect(memory.text).toContain('in the sleep "\\u001b[2Jlast"');
});

test("a job shows its successor", async () => {
  const { memory, as, go } = await start();
  const queue = as("indexer").queue("q");
  await memory.clock.settle(queue.add("first", { id: "a" }));
  queue.work((_job, { signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve)));
  await go("queues");
  await memory.clock.settle(queue.add("second", { id: "a", replace: "next" }));
  await memory.press("enter", "tab", "tab", "enter");
  expect(memory.text).toMatch(/^successor runs after this job[^]*NEXT JOB\s+"second"/m);
});

test("many jobs come in pages, and a job that goes away says so", async () => {
  const { memory, as, go } = await start();
  const queue = as("producer").queue("q");
  await memory.clock.settle(queue.addMany(Array.from({ length: 501 }, (_, at) => `job ${at}`)));
  await go("queues");
  await memory.press("enter", "G", "enter", "enter", "w", "d", "y");
  expect(memory.text).toMatch(/the job is gone[^]*"job 500"/);
});

test("UP1: only the queues on the screen are counted, and rarely if that is slow", async () => {
  const { memory, as, go } = await start();
  const coordination = as("producer");
  const names = Array.from({ length: 1_000 }, (_, at) => `q${String(at).padStart(4, "0")}`);
  await memory.clock.settle(Promise.all(names.map((name) => coordination.queue(name).add(1))));
  const { store } = memory.client;
  const scan = store.scan.bind(store);
  let counted: string[] = [];
  let delayMs = 0;
  vi.spyOn(store, "scan").mockImplementation(async (request, options) => {
    if (request.limit === 0 && request.range.kind === "prefix" && request.range.prefix.endsWith("/dead/")) {
      counted.push(request.range.prefix);
      if (delayMs > 0) await new Promise<void>((resolve) => memory.clock.setTimer(delayMs, resolve));
    }
    return scan(request, options);
  });
  await go("queues");
  expect(new Set(counted).size).toBe(18);
  await memory.press("G");
  expect(memory.text).toMatch(/^q0999 +1 /m);
  [counted, delayMs] = [[], 2_000];
  await memory.clock.advance(20_000);
  expect(counted).toHaveLength(18);
  expect(memory.text).toMatch(/read \d+s ago/);
  await memory.press("1");
  await memory.clock.advance(60_000);
  expect(counted).toHaveLength(18);
});

test("services are filtered, and a refusal says what to do", async () => {
  const { memory, as, go } = await start();
  await memory.clock.settle(as("a").service("api").register("one", { port: 80 }));
  await memory.clock.settle(as("b").service("web").register("one", { port: 81 }));
  await go("svc WEB");
  expect(memory.text).toMatch(/^web +1 \{"port":81\}/m);
  expect(memory.text).not.toContain("api");
  vi.spyOn(keyspaceOf(memory.client.store).store, "scan").mockRejectedValue(new AspenError("forbidden", "no"));
  await go("services other/");
  expect(memory.text).toContain("the ticket may not read all of other/");
});
