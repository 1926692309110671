import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DamageRecord } from "./damage-record.ts";

const logger = { log: () => {} };

async function newPath(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-damage-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  return join(directory, "state.damage");
}

test("total and final damage is stored in its fixed form, and is known after a restart", async () => {
  const path = await newPath();
  const record = await DamageRecord.open(path, logger);
  record.noteTotal("the checksums differ");
  await record.makeFinal();
  expect(await readFile(path, "utf8")).toBe("the state must be replaced: the checksums differ; writes were refused");
  expect(await DamageRecord.open(path, logger)).toMatchObject({ isTotal: true, fault: { isFinal: true } });
});

test("damage is total from noteTotal until clear, whatever a message says", async () => {
  const record = await DamageRecord.open(await newPath(), logger);
  record.note({ code: "corrupt", message: "the state must be replaced: one row" });
  expect(record.isTotal).toBe(false);
  record.noteTotal("the checksums differ");
  expect(record.isTotal).toBe(true);
  record.clear();
  expect(record.isTotal).toBe(false);
  await record.close();
});
