/** Runs the tables of the named packages, or of all. The README explains the flags. */
import { readdirSync } from "node:fs";
import { parseArgs } from "node:util";
import { checkCall } from "./check-call.ts";
import { coverageProblems, exportedFunctions } from "./coverage.ts";
import type { Table } from "./table.ts";

const PROBLEMS_SHOWN_MAX = 8;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    samples: { type: "string", default: "2" },
    only: { type: "string", default: "" },
  },
});
const sampling = { seed: Number(flags.seed), samples: Number(flags.samples) };
if (!Number.isInteger(sampling.seed) || !(sampling.samples >= 0)) throw new Error("--seed and --samples take integers");
const allNames = readdirSync(new URL("packages", import.meta.url)).filter((file) => file.endsWith(".ts"));

for (const name of positionals.length > 0 ? positionals : allNames.map((file) => file.replace(/\.ts$/, ""))) {
  const { default: table } = (await import(`./packages/${name}.ts`)) as { default: Table };
  let calls = 0;
  let wrongCalls = 0;
  for (const [label, subject] of Object.entries(table.subjects)) {
    for (const [row, call] of Object.entries(subject.calls).filter(([key]) => key.includes(flags.only))) {
      const report = await checkCall(row, subject, call, sampling);
      calls += 1;
      wrongCalls += report.wrongCalls;
      printProblems(`${name}, ${label}, ${row}`, report.problems, PROBLEMS_SHOWN_MAX);
    }
  }
  if (flags.only === "") {
    printProblems(name, await coverageProblems(await exportedFunctions(`@aspenjs/${name}`), table), Infinity);
  }
  const unchecked = Object.keys(table.unchecked ?? {}).length;
  console.log(`${name}: ${calls} valid calls, ${wrongCalls} wrong ones, ${unchecked} functions unchecked`);
}

function printProblems(title: string, problems: readonly string[], shownMax: number): void {
  if (problems.length === 0) return;
  process.exitCode = 1;
  console.log(`FAILED ${title}`);
  for (const problem of problems.slice(0, shownMax)) console.log(`  ${problem}`);
  if (problems.length > shownMax) console.log(`  and ${problems.length - shownMax} more`);
}
