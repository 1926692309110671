import { limits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, test, vi } from "vitest";
import { MemoryHost, textBytes, type ProgramRun } from "../../test/memory-host.ts";
import type { ProgramCall } from "../terminal/host.ts";
import { contentOf } from "./entry-content.ts";

const FIRST = Buffer.alloc(limits.valueBytesMax + 1, "1");
const SECOND = Buffer.alloc(limits.valueBytesMax + 2, "2");

/** The key gets two large values, at the revisions 1 and 2. */
async function hostWithLargeValues() {
  const calls: ProgramCall[] = [];
  const host = new MemoryHost({
    runProgram: async (call) => {
      calls.push(call);
      return 0;
    },
  });
  // The store has no timers for progress notices, and the history of the only key needs none.
  const watch = host.store.watch.bind(host.store);
  host.store.watch = ({ progressEveryMs: _never, ...request }, options) => watch(request, options);
  const { store } = host.client();
  await store.write({ kind: "set", key: "film", value: FIRST });
  const { entry } = await store.get({ key: "film" });
  await store.write({ kind: "set", key: "film", value: SECOND });
  return { host, calls, removeFirst: () => host.blobs.content.delete(entry?.blob?.hash ?? "") };
}

function nameOf(bytes: unknown): string {
  const buffer = Buffer.from(bytes as Uint8Array);
  if (buffer.equals(FIRST)) return "first";
  return buffer.equals(SECOND) ? "second" : `"${buffer.subarray(0, 20).toString()}"`;
}

const outcomeOf = ({ exitCode, outputBytes }: ProgramRun) => [exitCode, nameOf(outputBytes)];

test("-o raw prints the large value of an earlier revision, of a failed swap and of a previous entry", async () => {
  const { host } = await hostWithLargeValues();
  expect(outcomeOf(await host.run("get", "film", "--revision", "1", "-o", "raw"))).toEqual([0, "first"]);
  expect(outcomeOf(await host.run("get", "film", "--revision", "2", "-o", "raw"))).toEqual([0, "second"]);
  const swap = await host.run("kv", "cas", "film", "--expect-absent", "--value", "x", "-o", "raw");
  expect(outcomeOf(swap)).toEqual([3, "second"]);
  expect(outcomeOf(await host.run("put", "film", "x", "--prev", "-o", "raw"))).toEqual([0, "second"]);
});

test("the lines of a history have the content of large values", async () => {
  const { host } = await hostWithLargeValues();
  const { outputBytes } = await host.run("kv", "history", "film", "-o", "raw");
  const lines = [Buffer.from("1\t"), FIRST, Buffer.from("\n2\t"), SECOND, Buffer.from("\n")];
  expect(Buffer.concat(lines).equals(outputBytes)).toBe(true);
});

test("the command of a watch gets the large value of its own change", async () => {
  const { host, calls } = await hostWithLargeValues();
  await host.store.write({ kind: "delete", key: "film" });
  expect(await host.run("watch", "film", "--from", "1", "--count", "3", "--", "tell")).toMatchObject({ exitCode: 0 });
  expect(calls.map(({ input }) => nameOf(input))).toEqual(["first", "second", '""']);
});

test("content that is no longer kept is an error, and the command of a watch gets the later changes", async () => {
  const { host, calls, removeFirst } = await hostWithLargeValues();
  await removeFirst();
  const gone = 'the large value that key "film" got at revision 1 is no longer kept';
  const past = await host.run("get", "film", "--revision", "1", "-o", "raw");
  expect(past).toMatchObject({ exitCode: 1, output: "", errors: expect.stringContaining(gone) });
  const watch = await host.run("watch", "film", "--from", "1", "--count", "2", "--", "tell");
  expect(watch).toMatchObject({ exitCode: 1, errors: expect.stringContaining(gone) });
  expect(calls.map(({ input }) => nameOf(input))).toEqual(["second"]);
});

test("a watch ends, and says where, when a large value cannot be read at the moment", async () => {
  const { host, calls } = await hostWithLargeValues();
  vi.spyOn(host.blobs.client, "get").mockRejectedValue(new AspenError("unavailable", "no node answers"));
  const { exitCode, errors } = await host.run("watch", "film", "--from", "1", "--count", "2", "--", "tell");
  expect(exitCode).not.toBe(0);
  expect(errors).toContain("--from 1 continues there");
  expect(calls).toEqual([]);
});

test("a value that is too large for one call comes piece by piece", async () => {
  const client = new MemoryHost().client();
  const { hash } = await client.blobs.add(textBytes("pieces"));
  const blob = { hash, byteLength: limits.largeValuesBytesMax + 1 };
  const content = await contentOf(client, { key: "film", createRevision: 1, modRevision: 1, version: 1, blob });
  expect(Buffer.concat(await Array.fromAsync(content as AsyncIterable<Uint8Array>)).toString()).toBe("pieces");
});
