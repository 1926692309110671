/** Cuts the power of a machine that writes a document, at many instants of one recorded run. */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test } from "vitest";
import { DiskModel, writeImage } from "../src/power-cut/disk-model.ts";
import { runTracedWriter, runWriter } from "../src/power-cut/writer-run.ts";

/** Enough for SQLite to checkpoint its WAL and reuse it. */
const MESSAGES = 80;
const CUTS = amount({ small: 4, large: 12 });
/** The writer prints one line for this many keys, and deletes one in `DELETED_EVERY` again. */
const KEYS_PER_MESSAGE = 4;
const DELETED_EVERY = 32;

function command(program: string, ...parameters: readonly string[]): readonly string[] {
  const url = new URL(`../../../../packages/docs-crdt/test/programs/${program}.ts`, import.meta.url);
  return [process.execPath, ...process.execArgv, fileURLToPath(url), ...parameters];
}

test("after a power cut a document opens, is intact, and has every acknowledged write", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-document-power-"));
  const random = new SeededRandom(searchSeed);
  try {
    const folder = join(root, "documents");
    await mkdir(folder);
    const disk = await DiskModel.of(folder);
    const { messages, calls } = await runTracedWriter<object>({
      command: command("write-document", join(folder, "notes.sqlite"), "0"),
      messageCount: MESSAGES,
      folder,
      traceFile: join(root, "trace"),
    });
    disk.load(calls);
    const steps = disk.stepMicros.filter((atMicros) => atMicros <= (messages[MESSAGES - 1]?.atMicros ?? 0));
    for (let cut = 0; cut < CUTS; cut += 1) {
      // The cuts are closer together at the start, where the file is created.
      const share = ((cut + random.below(1_000) / 1_000) / CUTS) ** 3;
      const cutMicros = steps[Math.floor(share * steps.length)] ?? 0;
      disk.playUntil(cutMicros);
      const image = join(root, `cut-${cut}`);
      const keptPerMille = [0, 500, 950][cut % 3] ?? 0;
      await writeImage(disk.afterCut({ random, keptPerMille, isLengthKept: cut % 4 !== 3 }), image);
      const after = await runWriter<readonly string[]>(command("list-document", join(image, "notes.sqlite")), 1);
      expect(after.messages, `seed ${searchSeed}, cut ${cut}: the document opens`).toHaveLength(1);
      const keyCount = KEYS_PER_MESSAGE * messages.filter(({ atMicros }) => atMicros <= cutMicros).length;
      const numbers = Array.from({ length: keyCount }, (_, number) => number);
      const expected = numbers.filter((number) => number % DELETED_EVERY !== 0).map((number) => `key/${number}`);
      expect(after.messages[0], `seed ${searchSeed}, cut ${cut}`).toEqual(expect.arrayContaining(expected));
    }
  } finally {
    await rm(root, { recursive: true, maxRetries: 5 });
  }
}, 600_000);
