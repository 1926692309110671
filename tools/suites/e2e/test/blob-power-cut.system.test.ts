/** Cuts the power of a machine that works on a blob store, at many instants of one recorded run. */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { BlobWriterMessage } from "@aspenjs/blobs/testing";
import { searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test } from "vitest";
import { DiskModel, writeImage } from "../src/power-cut/disk-model.ts";
import { runTracedWriter, runWriter, type Timed } from "../src/power-cut/writer-run.ts";

type TimedMessage = BlobWriterMessage & Timed;

const WRITER = fileURLToPath(new URL("./programs/blob-writer.ts", import.meta.url));
const MESSAGES = 60;
const CUTS = amount({ small: 4, large: 12 });

/** What the last message before the cut says of each tag. A call that had begun may have had its effect or not. */
function expectedTags(messages: readonly TimedMessage[], cutMicros: number): ReadonlyMap<string, string> {
  const states = new Map<string, string>();
  for (const message of messages) {
    if (message.kind !== "opened" && message.atMicros <= cutMicros) states.set(message.tag, message.kind);
  }
  return states;
}

test("after a power cut every blob is whole that was acknowledged, and what was deleted stays so", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-blob-power-"));
  const random = new SeededRandom(searchSeed);
  try {
    const directory = join(root, "store");
    await mkdir(directory);
    const disk = await DiskModel.of(directory);
    const writer = [process.execPath, ...process.execArgv, WRITER];
    const { messages, calls } = await runTracedWriter<BlobWriterMessage>({
      command: [...writer, directory, String(searchSeed)],
      messageCount: MESSAGES,
      folder: directory,
      traceFile: join(root, "trace"),
    });
    disk.load(calls);
    const firstMicros = messages[0]?.atMicros ?? 0;
    const lastMicros = messages.at(-1)?.atMicros ?? 0;
    for (let cut = 1; cut <= CUTS; cut += 1) {
      const cutMicros = firstMicros + Math.round(((lastMicros - firstMicros) * cut) / CUTS);
      disk.playUntil(cutMicros);
      const image = join(root, `cut-${cut}`);
      await writeImage(disk.afterCut({ random, keptPerMille: [0, 500, 950][cut % 3] ?? 0 }), image);
      const after = await runWriter<BlobWriterMessage>([...writer, image, String(searchSeed + cut)], 1);
      const opened = after.messages[0];
      const found = new Set(opened?.kind === "opened" ? opened.tags : ["the store did not open, or a blob is damaged"]);
      for (const [tag, state] of expectedTags(messages, cutMicros)) {
        if (state === "begun") continue;
        expect(found.has(tag), `seed ${searchSeed}, cut ${cut}: ${tag} was ${state}`).toBe(state === "added");
      }
      expect(opened?.kind).toBe("opened");
    }
  } finally {
    await rm(root, { recursive: true, maxRetries: 5 });
  }
}, 600_000);
