import { cpSync } from "node:fs";
import { readdir, rm, stat, writeFile } from "node:fs/promises";
import type * as FileSystem from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { compactSqliteState } from "../../src/sqlite/index.ts";
import { applied, openedSnapshot, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { killCompactions } from "./killed-compactions.ts";

/** Called before every call that creates, renames or removes a file. */
const disk = vi.hoisted(() => ({ onChange: undefined as (() => void) | undefined }));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  const observed = Object.fromEntries(
    (["rename", "rm", "open"] as const).map((name) => [
      name,
      (...parameters: readonly unknown[]) => {
        disk.onChange?.();
        return Reflect.apply(original[name], undefined, parameters);
      },
    ]),
  );
  return { ...original, ...observed };
});

const fileBytes = async (directory: string): Promise<number> => (await stat(join(directory, "state.sqlite"))).size;

test("a crash before any file operation of a compaction leaves the whole state", async () => {
  const root = await newDirectory();
  const directory = join(root, "state");
  const log = new LogScript();
  const machine = await openMachine({ directory, maintenance: "inline" });
  const keys = Array.from({ length: 300 }, (_, position) => `key ${position}`);
  await applied(machine, [log.membership([1]), ...keys.map((key) => log.set(key, key.repeat(200)))]);
  await takenSnapshot(machine);
  await applied(machine, [log.command({ kind: "deleteRange", range: { kind: "prefix", prefix: "key 1" } })]);
  const expected = [machine.appliedState, await machine.checksum()];
  await machine.close();

  const instants: string[] = [];
  disk.onChange = () => {
    const instant = join(root, `instant-${instants.length}`);
    cpSync(directory, instant, { recursive: true, filter: (name) => !name.endsWith("-shm") });
    instants.push(instant);
  };
  const outcome = await compactSqliteState(directory);
  disk.onChange = undefined;
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  expect(outcome.lastApplied).toEqual({ term: 1, index: log.entries.length });
  // The snapshot is older than the state, and gone.
  expect(outcome.bytesAfter).toBe(await fileBytes(directory));
  expect(outcome.bytesAfter * 2).toBeLessThan(outcome.bytesBefore);
  expect(instants.length).toBeGreaterThan(5);
  for (const instant of [...instants, directory]) {
    const again = await openMachine({ directory: instant, maintenance: "inline" });
    expect([again.appliedState, await again.checksum()]).toEqual(expected);
    await again.close();
  }
  await rm(root, { recursive: true });
});

test("SIGKILL during a compaction leaves the whole state", () => killCompactions(1, 2));

test("a state that was large gives its space back when it is opened, and keeps the snapshot of the current state", async () => {
  const directory = await newDirectory();
  const log = new LogScript();
  const machine = await openMachine({ directory, maintenance: "inline" });
  const value = new Uint8Array(1_000_000);
  for (let key = 0; key < 112; key += 1) await applied(machine, [log.command({ kind: "set", key: `${key}`, value })]);
  await takenSnapshot(machine);
  await applied(machine, [log.command({ kind: "deleteRange", range: { kind: "prefix", prefix: "" } })]);
  // Log time ends the history of the large values.
  log.logTimeMs += 7_200_000;
  await applied(machine, [log.command({ kind: "set", key: "small", value: bytesOf("value") })]);
  await applied(machine, [log.command({ kind: "set", key: "small", value: bytesOf("next") })]);
  const checksum = await machine.checksum();
  await machine.close();
  expect(await fileBytes(directory)).toBeGreaterThan(100_000_000);

  const again = await openMachine({ directory, maintenance: "inline" });
  expect(await fileBytes(directory)).toBeLessThan(1_000_000);
  expect([again.latestSnapshot, await again.checksum()]).toEqual([undefined, checksum]);
  const { lastIncluded } = await takenSnapshot(again);
  await again.close();
  expect(await compactSqliteState(directory)).toMatchObject({ kind: "compacted", lastApplied: lastIncluded });
  const compacted = await openMachine({ directory, maintenance: "inline" });
  expect([compacted.latestSnapshot?.lastIncluded, await compacted.checksum()]).toEqual([lastIncluded, checksum]);
  await compacted.close();
  await rm(directory, { recursive: true });
});

test("a state that a machine has open, or that is damaged, is not compacted", async () => {
  const directory = await newDirectory();
  const machine = await openMachine({ directory, maintenance: "inline" });
  expect(await compactSqliteState(directory)).toMatchObject({ kind: "fault", fault: { code: "in_use" } });
  await machine.close();
  await writeFile(join(directory, "state.damage"), "a row is damaged");
  expect(await compactSqliteState(directory)).toEqual({
    kind: "fault",
    fault: { code: "corrupt", message: "a row is damaged" },
  });
  await rm(directory, { recursive: true });
});

test("a partly received snapshot stays until the state has passed it", async () => {
  const root = await newDirectory();
  const log = new LogScript();
  const donor = await openMachine({ directory: join(root, "donor"), maintenance: "inline" });
  await applied(donor, log.sets(["a", "b", "c"]));
  await takenSnapshot(donor);
  const source = await openedSnapshot(donor);
  log.sets(["d"]);
  const directory = join(root, "target");
  for (const [through, files] of [
    [3, ["incoming.meta", "incoming.sqlite"]],
    [4, []],
  ] as const) {
    const target = await openMachine({ directory, maintenance: "inline" });
    await applied(target, log.entries.slice(target.appliedState.lastApplied.index, through));
    const sink = await target.receiveSnapshot(source.meta);
    await sink.close();
    await target.close();
    await (await openMachine({ directory, maintenance: "inline" })).close();
    expect((await readdir(join(directory, "snapshots"))).toSorted()).toEqual(files);
  }
  await source.close();
  await donor.close();
  await rm(root, { recursive: true });
});
