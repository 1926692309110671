/**
 * `fill` applies entries until its small file system is full. `reopen` opens what that left, and applies the rest again. Each
 * prints its result as one line of JSON.
 */
import { join } from "node:path";
import type { LogEntry } from "@aspenjs/ports";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { LogScript } from "../../src/testing/index.ts";

const [root = "", phase = "fill", filledIndex = "0"] = process.argv.slice(2);
const flushBounds = { flushAfterBytes: 500_000 };
const opened = await openSqliteStateMachine({ directory: join(root, "state"), maintenance: "inline", flushBounds });
if (opened.kind === "fault") throw new Error(opened.fault.message);
const { machine } = opened;
const log = new LogScript();
const value = new Uint8Array(50_000).fill(1);

function nextBatch(): LogEntry[] {
  return [0, 1, 2].map(() => log.write({ kind: "set", key: `k${log.nextIndex % 40}`, value }));
}

if (phase === "fill") {
  const faults: string[] = [];
  while (faults.length === 0) {
    const outcome = await machine.apply(nextBatch());
    if (outcome.kind === "fault") faults.push(outcome.fault.code);
  }
  const { lastApplied } = machine.appliedState;
  const again = await machine.apply([]);
  faults.push(again.kind === "fault" ? again.fault.code : again.kind);
  console.log(JSON.stringify({ faults, index: lastApplied.index, revision: machine.revision }));
} else {
  const stored = machine.appliedState.lastApplied.index;
  while (log.entries.length < Number(filledIndex)) nextBatch();
  const outcome = await machine.apply(log.after(stored));
  if (outcome.kind !== "applied") throw new Error(outcome.fault.message);
  const known = machine.scan({
    range: { kind: "prefix", prefix: "" },
    limit: 100,
    reverse: false,
    keysOnly: false,
    after: undefined,
  }).count;
  console.log(JSON.stringify({ stored, revision: machine.revision, known }));
}
// Ends like a killed process, without closing the machine.
process.exit(0);
