/**
 * `pnpm tool bit-flips --flips 2000 [--seed N]` checks that a node with a flipped bit in its data directory either answers
 * correctly or refuses.
 */
import { interruption, print, seededRunOptions } from "../seeded-command.ts";
import { FlipBench, VERDICTS, type FlipResult } from "./flip-bench.ts";

const PROGRESS_FLIPS = 50;

const { count, seed } = seededRunOptions("flips", 2_000);
const signal = interruption();
const bench = await FlipBench.create();
const results: FlipResult[] = [];
let crashCount = 0;
// The node runs in this process. An uncaught exception counts as a crash, because it would end a real node.
const onCrash = (error: Error): void => {
  crashCount += 1;
  print(`CRASH seed ${seed + results.length}: ${error.stack?.split("\n", 5).join("\n")}`);
};
try {
  await bench.prepare();
  process.on("uncaughtException", onCrash);
  const beganMs = performance.now();
  print(`seeds ${seed} to ${seed + count - 1}`);
  while (results.length < count && !signal.aborted) {
    const result = await bench.flip(seed + results.length);
    // The result of an interrupted flip is dropped, because Ctrl-C also ends the node's SQL processes.
    if (signal.aborted) break;
    results.push(result);
    if (result.verdict === "wrong") print(`WRONG ${result.description}`);
    else if (/^(untyped|timeout|hang):/.test(result.refusal ?? "")) print(`unclear refusal, ${result.description}`);
    const seconds = Math.round((performance.now() - beganMs) / 1_000);
    if (results.length % PROGRESS_FLIPS === 0) print(`${results.length} of ${count} flips after ${seconds} s`);
  }
} catch (error) {
  if (!signal.aborted) throw new Error(`seed ${seed + results.length} could not be tried`, { cause: error });
} finally {
  process.off("uncaughtException", onCrash);
  await bench.close();
}

const kinds = [...new Set(results.map(({ fileKind }) => fileKind))].toSorted();
const width = Math.max(4, ...kinds.map((kind) => kind.length));
print(["file".padEnd(width), ...VERDICTS].join("  "));
for (const kind of [...kinds, "all"]) {
  const row = results.filter(({ fileKind }) => kind === "all" || fileKind === kind);
  const cells = VERDICTS.map((name) =>
    String(row.filter(({ verdict }) => verdict === name).length).padStart(name.length),
  );
  print([kind.padEnd(width), ...cells].join("  "));
}
const codes = results.flatMap(({ refusal }) => refusal?.split(":", 1) ?? []);
const counts = [...new Set(codes)].map((code) => `${codes.filter((other) => other === code).length} ${code}`);
print(`refusals: ${counts.join(", ") || "none"}; crashes: ${crashCount}`);
const failure =
  crashCount > 0 || results.some(({ verdict, refusal }) => verdict === "wrong" || refusal?.startsWith("hang:")) ? 1 : 0;
process.exit(signal.aborted ? 130 : failure);
