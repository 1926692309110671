/** What `open` and `replicate` of a release have left when they were killed, and a backup with the same data. */
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { createGunzip } from "node:zlib";
import type { KeyValueEntry } from "@aspenjs/embedded";
import { examineDataDirectory, restoreBackup } from "@aspenjs/data-directory/fs";
import { open, replicate } from "@aspenjs/embedded";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { describe, expect, test } from "vitest";
import { CALL_MS_MAX, DAY_MS, expectAllData, SAMPLES, WITHOUT_DOWNTIME } from "./all-data.ts";
import { releasedFile, scratchDirectory, unpack } from "./releases.ts";

describe.each(SAMPLES)("release $release", (sample) => {
  const { release, version } = sample;

  test("its data directory has all of its data, and its jobs run", async () => {
    const directory = join(unpack(release, "data-directory.tar.gz"), "node");
    expect(await examineDataDirectory({ directory })).toMatchObject({ version, findings: [] });
    await expectAllData(directory, sample);
  });

  test("its backup is restored with all of its data, and its jobs run", async () => {
    const directory = scratchDirectory();
    await restoreBackup({
      directory,
      source: createReadStream(releasedFile(release, "backup.gz")).pipe(createGunzip()),
    });
    await expectAllData(directory, sample);
  });

  test("a replicated machine has the commands of its snapshot and its log, and knows their ids", async () => {
    const apply = (state: string[], word: string) => ({ state: [...state, word], result: state.length + 1 });
    const directory = join(unpack(release, "replicate.tar.gz"), "words");
    await using words = await replicate({ initial: [] as string[], apply }, { directory });
    expect(await words.read()).toEqual(["aspen", "birch", "cedar"]);
    expect(await words.submit("birch", { id: "second" })).toBe(2);
    expect(await words.submit("cedar", { id: "third" })).toBe(3);
    expect(await words.submit("douglas fir")).toBe(4);
  });
});

const WITH_BATCHES = ["0.5.0", "0.6.0", "0.7.0"];

test.each(WITH_BATCHES)("release %s: each write of a batch in its log has its own outcome", async (release) => {
  const range = { kind: "prefix", prefix: "batch/" } as const;
  const valuesOf = (entries: readonly KeyValueEntry[]) =>
    Object.fromEntries(
      entries.map(({ key, value }) => [key.slice(range.prefix.length), Buffer.from(value).toString()]),
    );
  const unpackNode = () => join(unpack(release, "data-directory.tar.gz"), "node");

  const opened = await openSqliteStateMachine({ directory: join(unpackNode(), "state") });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const flushed = opened.machine.scan({ range, limit: 100, reverse: false, keysOnly: false, after: undefined });
  await opened.machine.close();
  expect(valuesOf(flushed.entries)).toEqual({ gone: "flushed", swapped: "flushed" });

  await using aspen = await open({ directory: unpackNode(), callDeadlineMs: CALL_MS_MAX, ...WITHOUT_DOWNTIME });
  expect(valuesOf((await aspen.store.scan({ range })).entries)).toEqual({
    expiring: "for a day",
    "pair/a": "pair",
    "pair/b": "pair",
    "put/0": "again",
    "put/1": "1",
    "put/2": "2",
    "put/3": "3",
    swapped: "swapped",
    transaction: "done",
  });
  expect(((await aspen.ttl("batch/expiring")) ?? 0) / DAY_MS).toBeCloseTo(1);

  // The log has the two puts that were flushed, and then one entry with eleven writes.
  await using subscription = await aspen.log.subscribe({ fromIndex: 1, keyPrefixes: [range.prefix] });
  const indexes: number[] = [];
  for await (const { records } of subscription) if (indexes.push(...records.map(({ index }) => index)) >= 13) break;
  expect([...Map.groupBy(indexes, (index) => index).values()].map(({ length }) => length)).toEqual([1, 1, 11]);
});
