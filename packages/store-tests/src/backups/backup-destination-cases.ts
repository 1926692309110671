import type { BackupDestination } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { bytesToText, textToBytes } from "@aspenjs/runtime/internal";
import { deepEqual, equal, fail, ok } from "@aspenjs/runtime/internal/assertions";
import { refusal } from "../refusal.ts";

/** What one case of `backupDestinationCases` tests: a place that is empty at first. */
export interface BackupDestinationSubject {
  /** Opens that same place on each call, as another machine would. The case closes what it has opened. */
  open(): BackupDestination | Promise<BackupDestination>;
}

const CHUNK_BYTES = 1_000_003;
/** This many chunks make a destination begin an upload in parts. */
const CHUNK_COUNT = 10;

function requirement(
  name: string,
  check: (one: BackupDestination, other: BackupDestination, signal: AbortSignal) => Promise<void>,
): AcceptanceCase<BackupDestinationSubject> {
  return {
    name,
    async run(subject) {
      const [one, other] = [await subject.open(), await subject.open()];
      try {
        await check(one, other, new AbortController().signal);
      } finally {
        await Promise.all([one.close(), other.close()]);
      }
    },
  };
}

async function* text(...chunks: string[]): AsyncGenerator<Uint8Array> {
  for (const chunk of chunks) yield textToBytes(chunk);
}

/** Yields one buffer again and again, each time filled with the number of the chunk. */
async function* large(beforeEnd?: () => Promise<void>): AsyncGenerator<Uint8Array> {
  const buffer = new Uint8Array(CHUNK_BYTES);
  for (let number = 0; number < CHUNK_COUNT; number += 1) yield buffer.fill(number);
  await beforeEnd?.();
}

async function assertLarge(content: AsyncIterable<Uint8Array>): Promise<void> {
  let position = 0;
  for await (const chunk of content) {
    const start = position;
    ok(
      chunk.every((byte, index) => byte === Math.floor((start + index) / CHUNK_BYTES)),
      `the content differs after byte ${start}`,
    );
    position += chunk.length;
  }
  equal(position, CHUNK_BYTES * CHUNK_COUNT);
}

async function textOf(content: AsyncIterable<Uint8Array>): Promise<string> {
  let all = "";
  for await (const chunk of content) all += bytesToText(chunk);
  return all;
}

async function listing(destination: BackupDestination, signal: AbortSignal, prefix = ""): Promise<string[]> {
  return (await destination.list(prefix, signal)).map(({ name, byteLength }) => `${name} ${byteLength}`).toSorted();
}

function assertThrows(call: Promise<unknown>, expected: Error): Promise<void> {
  return call.then(
    () => fail(`expected "${expected.message}", but the call succeeded`),
    (error: unknown) => ok(error === expected, `expected the very error "${expected.message}", got ${String(error)}`),
  );
}

/** The acceptance suite of `BackupDestination`. It cannot cause faults of the disk or network, so test those yourself. */
export const backupDestinationCases: readonly AcceptanceCase<BackupDestinationSubject>[] = [
  requirement("a new destination is empty", async (one, _other, signal) => {
    deepEqual(await listing(one, signal), []);
    await refusal(textOf(one.read("a", signal)), "not_found");
    await one.remove("a", signal);
    await one.removeUnfinished("", signal);
  }),
  requirement("another machine sees each write, replacement and removal", async (one, other, signal) => {
    for (const chunks of [["first", "", " text"], ["short"], []]) {
      await one.write("a-1.backup", text(...chunks), signal);
      equal(await textOf(other.read("a-1.backup", signal)), chunks.join(""));
      deepEqual(await listing(other, signal), [`a-1.backup ${chunks.join("").length}`]);
    }
    await one.remove("a-1.backup", signal);
    deepEqual(await listing(other, signal), []);
    await refusal(textOf(other.read("a-1.backup", signal)), "not_found");
  }),
  requirement("list takes a prefix, and remove a whole name", async (one, other, signal) => {
    for (const name of ["a", "a.1", "ab", "ba"]) await one.write(name, text(name), signal);
    deepEqual(await listing(other, signal, "a"), ["a 1", "a.1 3", "ab 2"]);
    deepEqual(await listing(other, signal, "a."), ["a.1 3"]);
    await one.remove("a", signal);
    deepEqual(await listing(other, signal), ["a.1 3", "ab 2", "ba 2"]);
  }),
  requirement("a large file from a reused buffer appears whole, and only at its end", async (one, other, signal) => {
    await one.write("a", text("old"), signal);
    const checkDuringWrite = async (): Promise<void> => {
      deepEqual(await listing(other, signal), ["a 3"]);
      equal(await textOf(other.read("a", signal)), "old");
    };
    await one.write("a", large(checkDuringWrite), signal);
    await assertLarge(other.read("a", signal));
  }),
  requirement("a write does not hold up other calls, and the last to end is whole", async (one, other, signal) => {
    await one.write(
      "a",
      large(() => one.write("b", text("marker"), signal)),
      signal,
    );
    await Promise.all([one.write("b", text("1", "1", "1"), signal), other.write("b", text("2", "2"), signal)]);
    ok(["111", "22"].includes(await textOf(one.read("b", signal))), "two writes of one name were mixed");
  }),
  requirement("an error of the content is thrown as it is, and changes nothing", async (one, other, signal) => {
    const error = Object.assign(new Error("the content failed"), { code: "ENOSPC" });
    await one.write("a", text("old"), signal);
    await assertThrows(
      one.write(
        "a",
        large(() => Promise.reject(error)),
        signal,
      ),
      error,
    );
    deepEqual(await listing(other, signal), ["a 3"]);
  }),
  requirement("a call with an aborted signal throws its reason, and changes nothing", async (one, other, signal) => {
    const reason = new Error("stopped");
    const aborted = AbortSignal.abort(reason);
    await one.write("a", text("old"), signal);
    await assertThrows(one.list("", aborted), reason);
    await assertThrows(textOf(one.read("a", aborted)), reason);
    await assertThrows(one.write("b", text("new"), aborted), reason);
    await assertThrows(one.remove("a", aborted), reason);
    await assertThrows(one.removeUnfinished("", aborted), reason);
    deepEqual(await listing(other, signal), ["a 3"]);
  }),
  requirement("an abort ends a write whose content is silent", async (one, other, signal) => {
    const [stopping, reason] = [new AbortController(), new Error("stopped")];
    const content = large(() => new Promise(() => stopping.abort(reason)));
    await assertThrows(one.write("a", content, stopping.signal), reason);
    deepEqual(await listing(other, signal), []);
  }),
  requirement("an aborted read does not look like a shorter file", async (one, _other, signal) => {
    const [stopping, reason] = [new AbortController(), new Error("stopped")];
    await one.write("a", large(), signal);
    const read = async (): Promise<void> => {
      for await (const _ of one.read("a", stopping.signal)) stopping.abort(reason);
    };
    await assertThrows(read(), reason);
  }),
  requirement("removeUnfinished spares files, and the writes of other prefixes", async (one, other, signal) => {
    await one.write("a-1", text("old"), signal);
    await one.write(
      "b-1",
      large(() => other.removeUnfinished("a-", signal)),
      signal,
    );
    deepEqual(await listing(other, signal), ["a-1 3", `b-1 ${CHUNK_BYTES * CHUNK_COUNT}`]);
  }),
];
