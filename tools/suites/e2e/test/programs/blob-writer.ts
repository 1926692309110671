/** Usage: blob-writer DIRECTORY SEED. Works on a blob store until it is killed. */
import { writeSync } from "node:fs";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { runBlobCrashWriter } from "@aspenjs/blobs/testing";

const [directory = "", seed = ""] = process.argv.slice(2);

await runBlobCrashWriter({
  seed: Number(seed),
  open: () => openBlobStore({ directory, graceMs: 0 }),
  say: (message) => void writeSync(1, `${JSON.stringify(message)}\n`),
});
