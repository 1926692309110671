import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TAR } from "@aspenjs/helpers/windows";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { examineSqliteState } from "../../src/sqlite/index.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { earlierRounds } from "./earlier-log.ts";

const SAMPLES = ["appended", "saved-again", "merging"];
const entries = earlierRounds().flat();
/** By the index of the last entry. */
const checksums = new Map<number, string>();
let [root, directory] = ["", ""];

beforeAll(async () => {
  root = await newDirectory();
  directory = join(root, "state");
  execFileSync(TAR, ["-xzf", join(import.meta.dirname, "saved-changes.tar.gz"), "-C", root]);
  const memory = createMemoryStateMachine();
  for (const round of earlierRounds()) {
    await applied(memory, round);
    checksums.set(memory.appliedState.lastApplied.index, await memory.checksum());
  }
});
afterAll(() => rmSync(root, { recursive: true }));

/** @returns the files of changes, the oldest first */
function copyOf(sample: string): string[] {
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, sample), directory, { recursive: true });
  return changeFiles();
}

function changeFiles(): string[] {
  const names = readdirSync(directory).filter((name) => /changes-\d+$/.test(name));
  return names.sort((a, b) => a.localeCompare(b, "en", { numeric: true })).map((name) => join(directory, name));
}

/** With a log that has lost the entries up to here. */
function open(purgedIndex: number) {
  const read = () => ({ kind: "purged", purged: { term: 1, index: purgedIndex } }) as const;
  return openMachine({ directory, maintenance: "inline", log: { read } });
}

/** @returns the position of the state, which is exactly that of a replay, or `undefined` when it counts as damaged */
async function openedAt(purgedIndex = 0): Promise<number | undefined> {
  const machine = await open(purgedIndex);
  const { index } = machine.appliedState.lastApplied;
  const isDamaged = machine.damage !== undefined;
  if (isDamaged) expect(() => machine.get("grüße/1")).toThrow(expect.objectContaining({ code: "corrupt" }));
  else expect(await machine.checksum()).toBe(checksums.get(index));
  await machine.close();
  return isDamaged ? undefined : index;
}

test.each(SAMPLES)("%s: the files are imported once, also with the zeros that a power cut leaves", async (sample) => {
  for (const zeroCount of [0, 5, 12, 24, 4_096]) {
    const files = copyOf(sample);
    expect(files).not.toEqual([]);
    for (const file of [...files, join(directory, "state.sqlite-wal")]) appendFileSync(file, new Uint8Array(zeroCount));
    expect(await openedAt(entries.length)).toBe(entries.length);
    expect(changeFiles()).toEqual([]);
    // As after a crash between the import and the removal.
    for (const file of files) cpSync(file.replace(directory, join(root, sample)), file);
    expect(await openedAt(entries.length)).toBe(entries.length);
  }
});

test.each(SAMPLES)("%s: an examination includes the files, and leaves them", async (sample) => {
  const files = copyOf(sample);
  const scratchDirectory = await newDirectory();
  const examination = await examineSqliteState({ directory, scratchDirectory });
  rmSync(scratchDirectory, { recursive: true });
  expect(examination).toMatchObject({ kind: "intact", checksum: checksums.get(entries.length) });
  expect(changeFiles()).toEqual(files);
});

test.each(SAMPLES)("%s: damage to any frame gives an earlier state or none, never a wrong one", async (sample) => {
  const outcomes = new Set<number | undefined>();
  for (const file of copyOf(sample)) {
    const bytes = readFileSync(file.replace(directory, join(root, sample)));
    for (let at = 0, frame = 0; at < bytes.length; at += 12 + bytes.readUInt32LE(at + 4), frame += 1) {
      // The kind, the length, or the content.
      for (const [offset, bit] of [
        [0, 1 + (frame % 2)],
        [frame % 3 === 0 ? 5 : 13, 1],
      ]) {
        copyOf(sample);
        writeFileSync(file, bytes.with(at + offset, bytes[at + offset] ^ bit));
        outcomes.add(await openedAt());
      }
      copyOf(sample);
      truncateSync(file, at);
      outcomes.add(await openedAt());
    }
    copyOf(sample);
    rmSync(file);
    outcomes.add(await openedAt());
  }
  expect(outcomes.has(sample === "merging" ? undefined : earlierRounds()[0].length)).toBe(true);
});

test("when the log cannot replace damaged files, they stay, and a snapshot replaces the state", async () => {
  const [file] = copyOf("appended");
  truncateSync(file, 1_000);
  expect(await openedAt(entries.length)).toBeUndefined();
  expect(changeFiles()).toEqual([file]);
  const machine = await open(entries.length);
  expect(machine.damage?.message).toContain("state.sqlite.changes-* are damaged or lost");
  const leader = await openMachine({ directory: join(root, "leader"), maintenance: "inline" });
  await applied(leader, entries);
  await takenSnapshot(leader);
  await installFrom(leader, machine);
  await Promise.all([leader.close(), machine.close()]);
  expect(changeFiles()).toEqual([]);
  expect(await openedAt(entries.length)).toBe(entries.length);
});
