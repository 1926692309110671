/** Usage: log-writer DIRECTORY SEED. Writes a log in small segments until it is killed. */
import { writeSync } from "node:fs";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import { runCrashWriter } from "@aspenjs/log-store/testing";

const [directory = "", seed = ""] = process.argv.slice(2);

await runCrashWriter({
  seed: Number(seed),
  open: () => openSegmentLogStore({ directory, storeId: "power-cut", segmentBytes: 32_768 }),
  say: (message) => void writeSync(1, `${JSON.stringify(message)}\n`),
});
