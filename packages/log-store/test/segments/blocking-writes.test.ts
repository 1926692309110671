/** Which writes of a log in a worker thread block that thread, with a disk whose speed the test sets. */
import type * as FileSystem from "node:fs";
import type { LogStore } from "@aspenjs/ports";
import { afterEach, describe, expect, test, vi } from "vitest";
import { FAST_WRITES_MIN } from "../../src/segments/disk-speed.ts";
import { DURABLE_END_OFFSET } from "../../src/segments/segment-format.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { STORE_ID, storeOf, withDirectory } from "../temporary-log.ts";

const system = vi.hoisted(() => ({
  isMainThread: false,
  nowMs: 0,
  writeMs: 0,
  failure: undefined as Error | undefined,
  calls: [] as string[],
}));

vi.mock("node:worker_threads", async (original) => ({
  ...(await original<object>()),
  get isMainThread() {
    return system.isMainThread;
  },
}));

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof FileSystem>();
  return {
    ...fs,
    write(...call: Parameters<typeof fs.write>): void {
      // No commit waits for the record of the durable end, which a timer writes.
      if (call[4] === DURABLE_END_OFFSET) return fs.write(...call);
      system.nowMs += system.writeMs;
      system.calls.push("pool");
      fs.write(...call);
    },
    writeSync(descriptor: number, bytes: Buffer, from: number, byteLength: number, position: number): number {
      system.nowMs += system.writeMs;
      if (system.calls.at(-1) !== "write") system.calls.push("write");
      if (system.failure !== undefined) throw system.failure;
      // The system may take a part only.
      return fs.writeSync(descriptor, bytes, from, Math.min(byteLength, 100), position);
    },
    fdatasyncSync(descriptor: number): void {
      system.calls.push("sync");
      fs.fdatasyncSync(descriptor);
    },
  };
});

const { platform } = process;
afterEach(() => {
  Object.defineProperty(process, "platform", { value: platform });
  Object.assign(system, { isMainThread: false, writeMs: 0, failure: undefined });
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** Afterwards the log must open with every entry that was acknowledged. */
async function withLog(on: string, use: (store: LogStore) => Promise<void>): Promise<void> {
  vi.resetModules();
  Object.defineProperty(process, "platform", { value: on });
  await import("../../src/segments/segment-file.ts");
  Object.defineProperty(process, "platform", { value: platform });
  const { openSegmentLogStore } = await import("../../src/segments/index.ts");
  vi.spyOn(performance, "now").mockImplementation(() => system.nowMs);
  // On a busy machine, the log would take the pool for full.
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  await withDirectory(async (directory) => {
    const store = storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID }));
    await use(store);
    await store.close();
    const again = storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID }));
    const entryCount = system.failure === undefined ? store.state.last.index : FAST_WRITES_MIN;
    expect(await again.verify()).toEqual({ kind: "intact", entryCount });
    await again.close();
  });
}

/** @returns the calls of the system before the answer */
async function append(store: LogStore, isAlone = true, byteLength = 100): Promise<string> {
  system.calls = [];
  const outcome = await store.append({ entries: [commandEntry(1, store.state.last.index + 1, byteLength)], isAlone });
  return [...system.calls, ...(outcome.kind === "fault" ? [outcome.fault.code] : [])].join(" ");
}

async function expectPool(store: LogStore, count = FAST_WRITES_MIN): Promise<void> {
  for (let done = 0; done < count; done += 1) expect(await append(store)).toBe("pool");
}

describe.each([
  ["darwin", "write sync"],
  ["win32", "write sync"],
  ...(platform === "linux" ? [["linux", "write"]] : []),
])("on %s", (on, blocking) => {
  test("a disk that has shown its speed is written on the thread, until one write is slow", async () => {
    await withLog(on, async (store) => {
      await expectPool(store);
      expect(await append(store)).toBe(blocking);
      system.writeMs = 2;
      expect(await append(store)).toBe(blocking);
      await expectPool(store, 2 * FAST_WRITES_MIN);
      system.writeMs = 0;
      await expectPool(store);
      expect(await append(store)).toBe(blocking);
    });
  });
});

test("a node with other members, a large frame and the main thread use the pool", async () => {
  await withLog(platform, async (store) => {
    await expectPool(store);
    expect(await append(store, false)).toBe("pool");
    expect(await append(store, true, 300_000)).toBe("pool");
    system.isMainThread = true;
    expect(await append(store)).toBe("pool");
  });
});

test("after a write on the thread has failed, nothing more is written (LS3)", async () => {
  await withLog(platform, async (store) => {
    await expectPool(store);
    system.failure = Object.assign(new Error("no space"), { code: "ENOSPC", errno: -28 });
    expect(await append(store)).toBe("write disk_full");
    expect(await append(store)).toBe("disk_full");
  });
});
