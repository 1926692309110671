/** `lock`, `elect`, `queue` and `service` on a store in memory. The commands that they run are real processes. */
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { coordinate, type Coordination } from "@aspenjs/coordination";
import type { KeyValueStore } from "@aspenjs/kv";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createNamespace } from "@aspenjs/store-kit";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { runProgram } from "../src/program.ts";
import { isProcessRunning } from "./aspen-process.ts";
import { MemoryHost, MemoryStream, storeWith, type MemoryHostOptions, type ProgramRun } from "./memory-host.ts";

const WAIT = { timeout: 60_000, interval: 10 };
/** Leaves a child that ignores SIGTERM, and writes its process ID. */
const STUBBORN_CHILD = `trap '' TERM; sleep 120 2>&- & echo $! > "$DIR/new"; mv "$DIR/new" "$DIR/pid"`;

let store: KeyValueStore;
let program: Coordination;
let directory: string;

beforeEach(() => {
  store = createMemoryKeyValueStore({ clock: createSystemClock() });
  program = coordinate(store, { label: "program", ttlMs: 120_000 });
  directory = mkdtempSync(join(tmpdir(), "aspen-coordination-"));
});

afterEach(async () => {
  await program.close();
  rmSync(directory, { recursive: true });
});

function hostOf(options: MemoryHostOptions = {}): MemoryHost {
  const variables = { ASPEN_TICKET: "a ticket", PATH: process.env["PATH"] ?? "", DIR: directory };
  return new MemoryHost({ store, variables, workingDirectory: directory, ...options });
}

const aspen = (...words: string[]): Promise<ProgramRun> => hostOf().run(...words);
const json = async (...words: string[]): Promise<unknown> => JSON.parse((await aspen(...words, "-o", "json")).output);
const shell = (line: string): string[] => ["--", "sh", "-c", line];
const read = (name: string): string => readFileSync(join(directory, name), "utf8");

async function written(name: string): Promise<string> {
  await vi.waitUntil(() => existsSync(join(directory, name)), WAIT);
  return read(name);
}

describe("lock", () => {
  test("the command gets the token, and its exit code is passed on", async () => {
    const before = await program.withLock("a", ({ token }) => token);
    const run = await aspen("lock", "a", ...shell('echo $ASPEN_LOCK_TOKEN > "$DIR/token"; exit 7'));
    expect(run).toMatchObject({ exitCode: 7, output: "", errors: "" });
    expect(Number(read("token"))).toBeGreaterThan(before);
    expect((await aspen("lock", "a", ...shell("kill -KILL $$"))).exitCode).toBe(137);
    expect((await aspen("lock", "a", "--", join(directory, "missing"))).exitCode).toBe(127);
    expect((await aspen("lock", "a", "--", join(directory, "token"))).exitCode).toBe(126);
    expect(await program.inspectLock("a")).toEqual({ holders: [], waiters: [] });
  });

  test("a busy lock has its own exit code, and is listed", async () => {
    await program.lock("a\u001b", { mode: "shared" });
    for (const option of [["--no-wait"], ["--timeout", "20ms"]]) {
      expect(await aspen("lock", "a\u001b", ...option, "--", "true")).toMatchObject({
        exitCode: 75,
        errors: 'aspen: the lock "a\\u001b" is held by program\n',
      });
    }
    expect((await aspen("lock", "a\u001b", "--shared", "--no-wait", "--", "true")).exitCode).toBe(0);
    expect((await aspen("lock", "ls")).output).toMatch(/\na\\u001b +holds .* program +\S+:\d+ +shared\n$/);
  });

  test("children that the command leaves end before the lock moves on", async () => {
    const run = aspen("lock", "a", "--ttl", "5s", ...shell(STUBBORN_CHILD));
    const pid = Number(await written("pid"));
    await program.lock("a");
    expect(isProcessRunning(pid)).toBe(false);
    await run;
  });

  test("hashicorp/consul#9788: the command of a holder that is cut off ends before the next one starts", async () => {
    let isCutOff = false;
    const cut = (): Promise<never> => Promise.reject(new AspenError("unavailable", "cut off"));
    const behindCut = storeWith(store, {
      write: (command, options) => (isCutOff ? cut() : store.write(command, options)),
      keepLeaseAlive: (leaseId, options) => (isCutOff ? cut() : store.keepLeaseAlive(leaseId, options)),
    });
    const run = hostOf({ store: behindCut }).run("lock", "a", "--ttl", "3s", ...shell(`${STUBBORN_CHILD}; wait`));
    const pid = Number(await written("pid"));
    isCutOff = true;
    await program.lock("a");
    expect(isProcessRunning(pid)).toBe(false);
    expect(await run).toMatchObject({ exitCode: 76, errors: expect.stringContaining('the lock "a" was lost') });
  });

  test("hashicorp/consul#4439: Ctrl-C while waiting ends the command at once, and leaves no key", async () => {
    await program.lock("a");
    const host = hostOf();
    const run = host.run("lock", "a", ...shell('touch "$DIR/ran"'));
    await vi.waitUntil(async () => (await program.inspectLock("a")).waiters.length === 1, WAIT);
    host.interrupt();
    expect(await run).toMatchObject({ exitCode: 130, errors: "" });
    expect((await program.inspectLock("a")).waiters).toEqual([]);
    expect(existsSync(join(directory, "ran"))).toBe(false);
  });
});

test("elect leads until Ctrl-C, and others follow the leader", async () => {
  expect((await aspen("elect", "e", "--leader")).exitCode).toBe(3);
  const [listener, leader, heard] = [hostOf(), hostOf(), new MemoryStream(false)];
  const hear = (text: string) => vi.waitUntil(() => heard.bytes.toString() === text, WAIT);
  const listening = runProgram(["elect", "-l", "e", "-o", "raw"], listener.host(heard));
  await hear("\n");
  const leading = leader.run("elect", "e", "host-a");
  await hear("\nhost-a\n");
  expect(await program.election("e").leader()).toMatchObject({ value: "host-a" });
  expect(await json("elect", "--list")).toMatchObject({ elections: [{ name: "e", holders: [{ value: "host-a" }] }] });
  const next = aspen("elect", "e", ...shell("exit 5"));
  leader.interrupt();
  expect((await leading).exitCode).toBe(0);
  expect((await next).exitCode).toBe(5);
  listener.interrupt();
  expect(await listening).toBe(0);
});

test("service ls lists the instances of a namespace", async () => {
  await using app = coordinate(createNamespace(store, "app"));
  await app.service("api").register("one", { port: 80 });
  expect(await json("service", "ls")).toEqual({ instances: [] });
  expect(await json("service", "ls", "--namespace", "app")).toMatchObject({
    instances: [{ service: "api", id: "one", value: { port: 80 } }],
  });
});

describe("queue", () => {
  test.each([
    ['\ufeff{"a":1}\r\n\r\n  \r\nplain text\r\n007\r\n7', [{ a: 1 }, "plain text", "007", 7]],
    [Buffer.from("\ufeffä\r\nö\r\n", "utf16le"), ["ä", "ö"]],
    ['{\n  "a": [1,\n 2]\n}\n', [{ a: [1, 2] }]],
  ])("a program gets the jobs of the file %j", async (content, expected) => {
    writeFileSync(join(directory, "jobs"), content);
    expect((await aspen("queue", "add", "q", "--file", "jobs")).exitCode).toBe(0);
    const jobs: unknown[] = [];
    program.queue("q").work((job) => jobs.push(job));
    await program.queue("q").untilEmpty();
    expect(jobs).toEqual(expected);
  });

  test("a delay and a backoff may be zero", async () => {
    expect((await aspen("queue", "add", "q", "x", "--delay", "0", "--backoff", "0s")).exitCode).toBe(0);
  });

  test("listings outlast keys that something else has written", async () => {
    for (const key of ["queue/q/workers/w", "semaphore/s/limit"]) {
      await store.write({ kind: "set", key: `coordination/${key}`, value: Buffer.from("junk") });
    }
    expect(await json("queue", "ls")).toMatchObject({ queues: [{ name: "q" }] });
    expect(await json("lock", "--list")).toMatchObject({ locks: [{ name: "s" }] });
    await expect(program.semaphore("s", { limit: 1 }).acquire()).rejects.toThrow(/s\/limit" .* delete it/);
  });

  test("a worker tells of a problem that it outlasts", async () => {
    await store.write({ kind: "set", key: "coordination/queue/q/schedules/s", value: new Uint8Array() });
    await program.queue("q").add(1);
    expect(await aspen("queue", "work", "q", "--until-empty", "--", "true")).toMatchObject({
      exitCode: 0,
      errors: expect.stringContaining("does not hold a schedule"),
    });
  });

  test("a broken line adds nothing", async () => {
    const run = await hostOf({ input: [Buffer.from('{"a":1}\n\n{"a":\n')] }).run("queue", "add", "q");
    expect(run).toMatchObject({ exitCode: 2, errors: expect.stringContaining("line 3 of standard input") });
    expect(await json("queue", "ls")).toEqual({ queues: [] });
  });

  test("jobs are listed with their options, and removed", async () => {
    await aspen("queue", "add", "q", "x", "--id", "a", "--delay", "1h", "--priority", "-5", "--group", "g");
    expect(await json("queue", "add", "q", "y", "--id", "a")).toEqual({ jobs: [{ id: "a", isAdded: false }] });
    await program.queue("q").addMany([1, 2]);
    expect(await json("queue", "ls", "q")).toMatchObject({
      jobs: [{ job: 1, state: "waiting" }, { job: 2 }, { id: "a", state: "delayed", priority: -5, group: "g" }],
    });
    expect(await json("queue", "ls", "q", "--limit", "1")).toMatchObject({ jobs: [{ job: 1 }], isTruncated: true });
    expect(await aspen("queue", "rm", "q", "a", "b")).toMatchObject({ exitCode: 3, output: "removed 1 job\n" });
    expect((await aspen("queue", "rm", "q", "--all")).output).toBe("removed 2 jobs\n");
  });

  test("a command runs the jobs of a program; those that fail become dead letters, which can be retried", async () => {
    const queue = program.queue("q", { attempts: 1 });
    await queue.add({ n: 1 }, { id: "good" });
    await queue.add("text", { id: "bad" });
    const line = `read job; echo "$ASPEN_JOB_ID $ASPEN_JOB_ATTEMPT $job" >> "$DIR/log"
      [ $ASPEN_JOB_ID = good ] || { seq 5000 >&2; echo broken >&2; exit 9; }`;
    expect((await aspen("queue", "work", "q", "--until-empty", ...shell(line))).exitCode).toBe(0);
    expect(read("log")).toBe('good 1 {"n":1}\nbad 1 text\n');
    expect(await json("queue", "ls", "q", "--dead")).toMatchObject({
      jobs: [{ id: "bad", job: "text", error: expect.stringMatching(/^exit code 9: [^]*5000\nbroken$/) }],
    });
    expect((await aspen("queue", "retry", "q", "--all")).output).toBe("retried 1 job\n");
    await aspen("queue", "work", "q", "--until-empty", "--timeout", "50ms", "--", "sleep", "120");
    expect(await queue.dead.list()).toMatchObject([{ error: "timed out after 50 ms" }]);
    expect((await aspen("queue", "rm", "q", "bad", "--dead")).exitCode).toBe(0);
    expect(await queue.dead.list()).toEqual([]);
  });

  test("jobs of every state are listed and shown, and their text cannot control the terminal", async () => {
    const hostile = "\u001b[8m\u001b]0;x\u0007\u009b2J\r";
    const queue = program.queue("q", { attempts: 1, keep: { completed: { count: 9 } } });
    for (const id of ["completed", "dead", "active", "waiting", "cancelled"]) await queue.add(hostile, { id });
    await queue.add(hostile, { id: "delayed", delayMs: 3_600_000, group: hostile });
    queue.work(
      async (job, { id, progress, signal }) => {
        if (id === "dead") throw new TypeError(hostile, { cause: new RangeError("inner") });
        if (id === "active") await Promise.all([progress(job), once(signal, "abort")]);
        return job;
      },
      { onFail: () => undefined },
    );
    await vi.waitUntil(async () => (await queue.get("active"))?.progress, WAIT);
    expect((await aspen("queue", "cancel", "q", "cancelled")).output).toBe("cancelled 1 job\n");
    const states = ["waiting", "delayed", "active", "completed", "cancelled", "dead"];
    const jobs = states.map((state) => ({ id: state, state, job: hostile }));
    expect(await json("queue", "ls", "q", "--state", "all")).toMatchObject({ jobs });
    for (const state of states) {
      for (const words of [`ls q --state ${state}`, `show q ${state}`, `show q ${state} -o json`]) {
        const { output } = await aspen("queue", ...words.split(" "));
        expect(output).toContain("\\u001b[8m");
        expect(output).not.toMatch(/[^\n -~]/);
      }
    }
    expect((await aspen("queue", "show", "q", "dead")).output).toMatch(/^TypeError.*\n +at [^]*RangeError: inner/m);
    expect(await json("queue", "show", "q", "dead")).toMatchObject({ error: hostile, reason: { name: "TypeError" } });
    expect((await aspen("queue", "show", "q", "active")).output).toContain(`${hostname()}:${process.pid}`);
    expect((await aspen("queue", "workers", "q")).output).toContain(`${hostname()}:${process.pid}`);
    await queue.add(`next ${hostile}`, { id: "active", replace: "next" });
    expect((await aspen("queue", "show", "q", "active")).output).toMatch(
      /^successor.* runs after[^]*^next job.*"next [ -~]+$/m,
    );
    expect(await json("queue", "show", "q", "active")).toMatchObject({ successor: { job: `next ${hostile}` } });
    expect((await aspen("queue", "show", "q", "unknown")).exitCode).toBe(3);
    expect((await aspen("queue", "cancel", "q", "active", "dead")).exitCode).toBe(3);
  });

  test("retry repeats a step that the job has caught only with --repeat-failed-steps", async () => {
    const queue = program.queue("sagas");
    await queue.add("books", { id: "17" });
    let calls = 0;
    const worker = queue.work(
      (_, { step, fail }) => step("ship", () => ++calls > 1 || fail("no")).catch(() => step("refund", () => 1)),
      { onError: () => undefined },
    );
    for (const [words, expected] of [
      [["17"], [1, 1]],
      [
        ["--all", "--repeat-failed-steps"],
        [2, 0],
      ],
    ]) {
      await queue.untilEmpty();
      expect((await aspen("queue", "retry", "sagas", ...words)).output).toBe("retried 1 job\n");
      await queue.untilEmpty();
      expect([calls, await queue.count("dead")]).toEqual(expected);
    }
    await worker.close();
  });

  test("schedules are listed and stopped, dead jobs are retried by their error, and show says why a job waits", async () => {
    const queue = program.queue("q", { attempts: 1 });
    await queue.schedule("yearly", { cron: "0 0 1 1 *", timeZone: "UTC" }, 1);
    expect((await aspen("queue", "schedules", "q")).output).toMatch(/^yearly +0 0 1 1 \* +UTC +\d{4}-01-01T/m);
    expect((await aspen("queue", "unschedule", "q", "yearly")).output).toBe("stopped the schedule yearly\n");
    expect((await aspen("queue", "unschedule", "q", "yearly")).exitCode).toBe(3);
    await queue.addMany(["refused", "invalid"], (id) => ({ id }));
    const worker = queue.work((job, { step, fail }) => step("charge", () => 7).then(() => fail(new Error(job))), {
      onError: () => undefined,
    });
    await queue.untilEmpty();
    await worker.close();
    expect((await aspen("queue", "retry", "q", "--until", "1h")).output).toBe("retried 0 jobs\n");
    expect((await aspen("queue", "retry", "q", "--error", "refused", "--since", "1h")).output).toBe("retried 1 job\n");
    expect((await aspen("queue", "show", "q", "refused")).output).toMatch(/no worker[^]*charge/);
    expect((await aspen("queue", "ls", "typo")).errors).toContain("These have: q");
  });

  test("a queue is paused and resumed, and cleared only after a confirmation", async () => {
    const queue = program.queue("q");
    await queue.addMany(Array(250).fill(1), { delayMs: 3_600_000 });
    expect(await aspen("queue", "pause", "q")).toMatchObject({ output: "paused q\n", errors: "" });
    expect((await aspen("queue", "resume", "typo")).errors).toContain('"typo" is unknown');
    expect((await aspen("queue", "wake", "q", "--all", "-o", "raw")).output).toBe("250\n");
    expect((await aspen("queue", "ls")).output).toMatch(/^q +250 .* paused$/m);
    await aspen("queue", "resume", "q");
    expect(await queue.isPaused()).toBe(false);
    const answer = (text: string) => {
      const prompt = { read: async () => ({ kind: "line", text }) as const, onInterrupt: () => () => {}, close() {} };
      return hostOf({ isTty: true, prompt }).run("queue", "clear", "q");
    };
    expect(await aspen("queue", "clear", "q")).toMatchObject({
      exitCode: 2,
      errors: expect.stringMatching(/--yes.*250/),
    });
    expect((await answer("")).exitCode).toBe(1);
    expect(await json("queue", "clear", "q", "--state", "dead", "delayed", "--yes")).toEqual({ cleared: 0 });
    expect((await answer("y")).output).toBe("cleared 250 jobs\n");
  });

  test("cancel ends the command of a job", async () => {
    await program.queue("q").add(1, { id: "a" });
    const run = aspen("queue", "work", "q", "--until-empty", "--ttl", "5s", ...shell(`${STUBBORN_CHILD}; wait`));
    const pid = Number(await written("pid"));
    await aspen("queue", "cancel", "q", "--all");
    expect(await run).toMatchObject({ exitCode: 0, errors: "" });
    expect(isProcessRunning(pid)).toBe(false);
  });

  test("a command that is not found costs no attempt", async () => {
    await program.queue("q").add(1, { attempts: 1 });
    expect((await aspen("queue", "work", "q", "--", join(directory, "missing"))).exitCode).toBe(127);
    expect(await json("queue", "ls", "q")).toMatchObject({ jobs: [{ state: "waiting", attempts: 0 }] });
  });

  test("the first Ctrl-C lets jobs finish, and the second ends their processes and returns them", async () => {
    await program.queue("q").addMany(["short", "long", "later"]);
    const line = `read job; touch "$DIR/$job"
      if [ $job = short ]; then until [ -e "$DIR/go" ]; do sleep 0.02; done; else ${STUBBORN_CHILD}; wait; fi`;
    const host = hostOf();
    const run = host.run("queue", "work", "q", "--concurrency", "2", "--ttl", "5s", ...shell(line));
    const [pid] = await Promise.all([written("pid"), written("short")]);
    host.interrupt();
    writeFileSync(join(directory, "go"), "");
    await vi.waitUntil(async () => (await program.queue("q").counts()).active === 1, WAIT);
    host.nowMs += 1_000;
    host.interrupt();
    await vi.waitUntil(async () => (await program.queue("q").counts()).active === 0, WAIT);
    expect(isProcessRunning(Number(pid))).toBe(false);
    expect((await run).exitCode).toBe(1);
    expect(await json("queue", "ls", "q")).toMatchObject({ jobs: [{ job: "long", attempts: 0 }, { job: "later" }] });
  });
});
