/** Observes the system calls of a process: a batch is on the disk before it is acknowledged, by one call. */
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { openSegmentLogStore } from "../../src/segments/index.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { openSegments, segmentNames, STORE_ID, storeOf } from "../temporary-log.ts";
import { straceProblem, traceProgram, type TracedRun } from "../strace-program.ts";
import { CALLS, writesBeforeAcknowledgements } from "./traced-writes.ts";

const BATCHES = 8;
const problem = straceProblem();
if (problem !== undefined) console.log(`durability tests skipped: ${problem}`);

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
});
afterEach(() => rm(directory, { recursive: true }));

function append(): TracedRun {
  return traceProgram("append-batches", [join(directory, "log"), String(BATCHES), "segments"], {
    directory,
    strace: ["-e", CALLS],
  });
}

describe.skipIf(problem !== undefined)("durability in system calls", () => {
  test("a batch is one write that syncs itself, and a new file is complete and durable before it has its name", () => {
    const { lines, calls } = append();
    expect(lines.at(-1)).toBe(`read ${2 * BATCHES}`);
    expect(writesBeforeAcknowledgements(calls)).toEqual(Array.from({ length: BATCHES }, () => "synced"));
    const opened = calls.findIndex((call) => call.text.includes('"opened'));
    const creation = calls.slice(0, opened).flatMap(({ name, text }) => {
      if (name === "pwrite64" && text.includes(".segment.new>")) return ["write"];
      if (name.startsWith("rename")) return [text.includes(".segment.new") ? "rename" : "place stand-in"];
      return name === "fsync" && /log>\)/.test(text) ? ["sync directory"] : [];
    });
    expect(creation.join(", ")).toMatch(/^(write, )+rename, sync directory, place stand-in, sync directory$/);
  });

  test("a lone node's own thread syncs each batch before it acknowledges it, and reports a write that fails", async () => {
    const log = join(directory, "log");
    // strace counts the calls of each thread, and the thread of the pool makes far fewer.
    const strace = ["-e", CALLS, "-e", "inject=pwrite64:error=EIO:when=100+"];
    const { lines, calls } = traceProgram("append-in-thread", [log, "200"], { directory, strace });
    const doneCount = lines.length - 2;
    expect([doneCount > 100, lines.at(-1)]).toEqual([true, "fault io_failed"]);
    expect(writesBeforeAcknowledgements(calls)).toEqual(Array.from({ length: doneCount }, () => "synced"));
    const own = calls.find(({ text }) => text.includes('"opened'))?.thread;
    expect(calls.filter(({ thread, name }) => thread === own && name === "pwrite64")).toHaveLength(100);
    const store = await openSegments(log);
    expect(await store.verify()).toEqual({ kind: "intact", entryCount: 2 * doneCount });
    await store.close();
  });

  test("opening writes the last frame again: after a crash only the memory of the system may have it", () => {
    append();
    const { calls } = traceProgram("append-batches", [join(directory, "log"), "0", "segments"], {
      directory,
      strace: ["-e", CALLS],
    });
    const opened = calls.findIndex((call) => call.text.includes('"opened'));
    const before = calls.slice(0, opened).map(({ name, text }) => `${name} ${text}`);
    expect(before.some((call) => call.startsWith("pwrite64") && call.includes(".segment>"))).toBe(true);
    expect(before.some((call) => /^fsync .*log>\)/.test(call))).toBe(true);
  });

  test("opening first makes the newest file durable with its length, and then removes files without live entries", async () => {
    const log = join(directory, "log");
    const left = join(directory, "left");
    const store = storeOf(await openSegmentLogStore({ directory: log, storeId: STORE_ID, segmentBytes: 65_536 }));
    for (let index = 1; index <= 40; index += 1) await store.append({ entries: [commandEntry(1, index, 10_000)] });
    // As a process leaves them that ends while it writes the purge.
    await cp(log, left, { recursive: true });
    const names = await segmentNames(left);
    const newest = names.at(-1) ?? "";
    await store.purge({ term: 1, index: 39 });
    await store.close();
    await cp(join(log, newest), join(left, newest));

    const open = (...strace: readonly string[]): TracedRun =>
      traceProgram("append-batches", [left, "0", "segments"], { directory, strace: ["-e", CALLS, ...strace] });
    expect(open("-e", "inject=pwrite64:error=EIO:when=1+").lines[0]).toMatch(/^refused io_failed/);
    expect(await segmentNames(left)).toEqual(names);
    const steps = open().calls.flatMap(({ name, text }) => {
      if (name.startsWith("unlink") && text.includes(".segment")) return ["remove"];
      return ["pwrite64", "fdatasync"].includes(name) && text.includes(newest) ? [name] : [];
    });
    expect(steps.join(" ")).toMatch(/^pwrite64 fdatasync( pwrite64)?( remove)+$/);
  });

  test.each([
    ["EIO", "io_failed"],
    ["ENOSPC", "disk_full"],
  ])(
    "writing fails with %s: a typed fault for this and every later write, and no batch is lost",
    async (error, code) => {
      const log = join(directory, "log");
      const { lines } = traceProgram("append-batches", [log, String(BATCHES), "segments"], {
        directory,
        strace: ["-e", "trace=pwrite64", "-e", `inject=pwrite64:error=${error}:when=6+`],
      });
      expect(lines[0]).toBe("opened");
      const outcomes = lines.slice(1, -1);
      const firstFault = outcomes.indexOf(`fault ${code}`);
      expect(firstFault, lines.join("\n")).toBeGreaterThan(0);
      expect(outcomes.slice(firstFault)).toEqual(outcomes.slice(firstFault).map(() => `fault ${code}`));
      expect(outcomes.slice(0, firstFault).every((line) => line.startsWith("done"))).toBe(true);
      const store = await openSegments(log);
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 2 * firstFault });
      await store.close();
    },
  );
});
