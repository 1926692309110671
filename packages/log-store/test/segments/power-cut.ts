import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LogStore } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { openSegmentLogStore } from "../../src/segments/index.ts";
import {
  alignedOffset,
  DURABLE_END_OFFSET,
  encodeDurableEnd,
  SECTOR_BYTES,
  type Frame,
} from "../../src/segments/segment-format.ts";
import { scanSegment } from "../../src/segments/segment-scan.ts";
import { assertSameLog } from "../../src/testing/cases/log-assertions.ts";
import { ModelLog } from "../../src/testing/model-log.ts";
import { nextOperation, perform } from "../../src/testing/log-workload.ts";
import { segmentNames, STORE_ID, storeOf, withDirectory } from "../temporary-log.ts";

const OPERATIONS = 40;
const CUTS = 25;
const DAMAGES = 25;
/** Small, so that a history has several segments. */
const SEGMENT_BYTES = 49_152;
const MISSING = "is missing";

/** A frame in the order of writing, and the log after it. */
interface WrittenFrame {
  readonly file: string;
  readonly frame: Frame;
  readonly model: ModelLog;
}

interface History {
  /** As the store left them when it was closed. */
  readonly files: ReadonlyMap<string, Buffer>;
  readonly frames: readonly WrittenFrame[];
}

/**
 * Writes a random history, and cuts the power during each of some writes: the disk has all earlier writes, and any sectors of the
 * last one. Then it damages the whole log, which must never open as another log.
 */
export async function cutPower(seed: number): Promise<void> {
  await withDirectory(async (root) => {
    const random = new SeededRandom(seed);
    const history = await writeHistory(join(root, "whole"), random);
    expect(history.frames.length).toBeGreaterThan(OPERATIONS / 2);
    for (let cut = 1; cut <= CUTS; cut += 1) {
      const directory = join(root, `cut-${cut}`);
      const position = 1 + random.below(history.frames.length - 1);
      const isWhole = await writeCut(directory, history, position, random);
      const expected = history.frames[isWhole ? position : position - 1];
      const store = storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID, mustExist: true }));
      assertSameLog(store, expected?.model ?? new ModelLog());
      await continueWriting(store, directory);
    }
    for (let damage = 1; damage <= DAMAGES; damage += 1) {
      const directory = join(root, `damage-${damage}`);
      const what = await writeDamaged(directory, history, random);
      const opened = await openSegmentLogStore({ directory, storeId: STORE_ID, mustExist: true });
      if (opened.kind === "opened" && what.endsWith(MISSING)) {
        // All entries in it and before it were truncated.
        assertSameLog(opened.store, history.frames.at(-1)?.model ?? new ModelLog());
        await opened.store.close();
      } else {
        expect(opened, `seed ${seed}: ${what}`).toMatchObject({ kind: "fault", fault: { code: "corrupt" } });
      }
    }
  });
}

async function writeHistory(directory: string, random: SeededRandom): Promise<History> {
  const store = storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID, segmentBytes: SEGMENT_BYTES }));
  const model = new ModelLog();
  const files = new Map<string, Buffer>();
  const frames: WrittenFrame[] = [];
  const note = async (): Promise<void> => {
    const names = await segmentNames(directory);
    const newest = names.at(-1) ?? "";
    const bytes = await readFile(join(directory, newest));
    const found: Frame[] = [];
    scanSegment(bytes, undefined, (frame) => void found.push(frame));
    const frame = found.at(-1);
    const last = frames.at(-1);
    if (frame === undefined || (last?.file === newest && last.frame.offset === frame.offset)) return;
    files.set(newest, bytes);
    frames.push({ file: newest, frame, model: model.copy() });
  };
  await note();
  for (let count = 0; count < OPERATIONS; count += 1) {
    const operation = nextOperation(random, model);
    // All segments stay: the history is cut at any of its writes.
    if (operation.kind !== "append") continue;
    model.apply(operation);
    expect(await perform(store, operation)).toEqual({ kind: "done" });
    await note();
  }
  await store.close();
  // Seals and durable ends were written later. A segment of which all entries were truncated is gone.
  for (const name of await segmentNames(directory)) files.set(name, await readFile(join(directory, name)));
  return { files, frames };
}

/** @returns whether all of the last write is there */
async function writeCut(
  directory: string,
  { files, frames }: History,
  position: number,
  random: SeededRandom,
): Promise<boolean> {
  const cut = frames[position];
  const before = frames[position - 1];
  if (cut === undefined || before === undefined) throw new Error(`there is no write ${position}`);
  await mkdir(directory, { recursive: true });
  for (const [name, whole] of files) {
    // A new segment gets its name when it is whole.
    if (name > before.file) continue;
    const bytes = Buffer.from(whole);
    if (name === before.file) {
      const end = alignedOffset(before.frame.offset + before.frame.frameBytes);
      bytes.fill(0, end);
      // The record of the durable end is not synced, so any earlier one may be there.
      encodeDurableEnd(random.below(2) * end).copy(bytes, DURABLE_END_OFFSET);
    }
    await writeFile(join(directory, name), bytes);
  }
  if (cut.file !== before.file) return false;
  const whole = files.get(cut.file) ?? Buffer.alloc(0);
  const bytes = await readFile(join(directory, cut.file));
  const end = cut.frame.offset + cut.frame.frameBytes;
  for (let start = cut.frame.offset; start < end;) {
    const next = Math.min(end, (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (random.below(2) === 0) whole.copy(bytes, start, start, next);
    start = next;
  }
  await writeFile(join(directory, cut.file), bytes);
  return bytes.subarray(cut.frame.offset, end).equals(whole.subarray(cut.frame.offset, end));
}

/** What an interrupted write left must not come back behind later ones. */
async function continueWriting(store: LogStore, directory: string): Promise<void> {
  const term = store.state.hardState.term + 1;
  expect(await store.append({ entries: [], hardState: { term, vote: 3 } })).toEqual({ kind: "done" });
  await store.close();
  const again = storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID, mustExist: true }));
  expect(again.state).toEqual(store.state);
  expect(await again.verify()).toMatchObject({ kind: "intact" });
  await again.close();
}

/** Damages what was acknowledged. @returns what it did */
async function writeDamaged(directory: string, { files, frames }: History, random: SeededRandom): Promise<string> {
  await mkdir(directory, { recursive: true });
  const names = [...files.keys()];
  const victim = frames[random.below(frames.length)];
  if (victim === undefined) throw new Error("there are frames");
  const { file, frame } = victim;
  const bytes = Buffer.from(files.get(file) ?? "");
  const at = frame.offset + random.below(frame.frameBytes);
  const choice = random.below(names.length > 1 ? 4 : 3);
  for (const name of names) {
    if (choice !== 3 || name !== file) await writeFile(join(directory, name), files.get(name) ?? "");
  }
  if (choice === 0) {
    bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.below(8)), at);
    await writeFile(join(directory, file), bytes);
    return `a flipped bit at ${at} of ${file}`;
  }
  if (choice === 1) {
    // The head of each frame is not zero.
    const lostBytes = SECTOR_BYTES << random.below(8);
    const start = Math.floor(frame.offset / lostBytes) * lostBytes;
    bytes.fill(0, start, Math.min(bytes.byteLength, start + lostBytes));
    await writeFile(join(directory, file), bytes);
    return `${lostBytes} lost bytes at ${start} of ${file}`;
  }
  if (choice === 2) {
    await writeFile(join(directory, file), bytes.subarray(0, at));
    return `${file} cut short to ${at}`;
  }
  return `${file} ${MISSING}`;
}
