import { execFileSync } from "node:child_process";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TAR } from "@aspenjs/helpers/windows";
import type { LogEntry } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { examineSegmentLog, openSegmentLogStore } from "../../src/segments/index.ts";
import { DURABLE_END_OFFSET, readDurableEnd, SEGMENT_HEAD_BYTES } from "../../src/segments/segment-format.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { faultOf, openSegments, STORE_ID, withDirectory } from "../temporary-log.ts";

const SEGMENT = "0000000000000000.segment";
const BLOCK_BYTES = 4_096;

function entryOf(index: number, command: Uint8Array): LogEntry {
  return { term: 1, index, payload: { kind: "command", command } };
}

async function change(directory: string, edit: (bytes: Buffer) => unknown): Promise<void> {
  const bytes = await readFile(join(directory, SEGMENT));
  edit(bytes);
  await writeFile(join(directory, SEGMENT), bytes);
}

async function expectCorrupt(directory: string): Promise<void> {
  expect(await examineSegmentLog({ directory })).toMatchObject({ kind: "damaged" });
  expect(await faultOf(await openSegmentLogStore({ directory, storeId: STORE_ID }))).toMatchObject({ code: "corrupt" });
}

test("LS7: the loss of the last blocks is noticed, in a closed log and in that of a killed process", () =>
  withDirectory(async (root) => {
    const [closed, killed] = [join(root, "closed"), join(root, "killed")];
    const store = await openSegments(closed);
    for (let index = 1; index <= 40; index += 1) await store.append({ entries: [commandEntry(1, index, 200)] });
    await expect
      .poll(async () => readDurableEnd(await readFile(join(closed, SEGMENT))))
      .toBeGreaterThan(2 * BLOCK_BYTES);
    await cp(closed, killed, { recursive: true });
    await store.close();
    for (const directory of [closed, killed]) {
      await change(directory, (bytes) => bytes.fill(0, 2 * BLOCK_BYTES));
      await expectCorrupt(directory);
    }
  }));

test("LS7: the loss of only the last vote is noticed", () =>
  withDirectory(async (directory) => {
    const store = await openSegments(directory);
    await store.close();
    const end = readDurableEnd(await readFile(join(directory, SEGMENT)));
    const again = await openSegments(directory);
    await again.append({ entries: [], hardState: { term: 2, vote: 3 } });
    await again.close();
    await change(directory, (bytes) => bytes.fill(0, end));
    await expectCorrupt(directory);
  }));

test("a flipped bit in a last frame that contains sectors of zeros is damage, not an interrupted write", () =>
  withDirectory(async (directory) => {
    const store = await openSegments(directory);
    await store.append({ entries: [entryOf(1, Buffer.concat([Buffer.alloc(2_048), Buffer.from("after zeros")]))] });
    await store.close();
    await change(directory, (bytes) => {
      // As after a power cut: nothing records that the frame was durable.
      bytes.fill(0, DURABLE_END_OFFSET, SEGMENT_HEAD_BYTES);
      bytes[bytes.indexOf("after zeros")] ^= 1;
    });
    await expectCorrupt(directory);
  }));

test("a log with mark frames opens whole and then records its end", () =>
  withDirectory(async (root) => {
    execFileSync(TAR, ["-xzf", fileURLToPath(new URL("../samples/marked-log.tar.gz", import.meta.url)), "-C", root]);
    const directory = join(root, "log");
    const store = await openSegments(directory);
    expect(store.state).toMatchObject({ last: { index: 20 }, hardState: { term: 1, vote: 1 } });
    await store.close();
    await change(directory, (bytes) => bytes.fill(0, BLOCK_BYTES));
    await expectCorrupt(directory);
  }));
