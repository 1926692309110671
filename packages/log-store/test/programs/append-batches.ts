/**
 * Usage: append-batches DIRECTORY COUNT [KIND [SEGMENT_BYTES [PLATFORM]]]. Appends batches of two entries one after the other, and prints the outcome of each at
 * once. It continues after a fault, to test that the store refuses later writes.
 */
import { writeSync } from "node:fs";
import { commandEntries } from "../../src/testing/sample-entries.ts";
import { openerOf } from "../temporary-log.ts";

const [directory = "", count = "", kind, segmentBytes = "16777216", platform] = process.argv.slice(2);
if (platform !== undefined) Object.defineProperty(process, "platform", { value: platform });

function say(line: string): void {
  writeSync(1, `${line}\n`);
}

const sizes = kind === "segments" && { segmentBytes: Number(segmentBytes) };
const opened = await openerOf(kind)({ directory, storeId: "node-1", ...sizes });
if (opened.kind === "fault") {
  say(`refused ${opened.fault.code} ${opened.fault.message}`);
} else {
  const { store } = opened;
  say("opened");
  for (let batch = 1; batch <= Number(count); batch += 1) {
    const first = store.state.last.index + 1;
    const outcome = await store.append({ entries: commandEntries(1, first, first + 1), committed: first });
    say(outcome.kind === "done" ? `done ${first + 1}` : `fault ${outcome.fault.code}`);
  }
  const read = store.read(1, store.state.last.index + 1, 1_000_000);
  say(`read ${read.kind === "entries" ? read.entries.length : read.kind}`);
  await store.close();
}
