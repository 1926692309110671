/**
 * Writes `api-report.md` of each package; with `--check` it writes nothing. Then it fails if a report is outdated, a
 * public name has no doc comment, or a document imports an internal name.
 *
 *     node tools/checks/api-report/main.ts [--check]
 */
import { parseArgs } from "node:util";
import { readWorkspace, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { surfaceProblems, writeReports } from "./surface-problems.ts";
import { publicNames, readEntries } from "./surface.ts";

const { values } = parseArgs({ options: { check: { type: "boolean" } } });
const packages = readWorkspace();
const surface = { root: ROOT_DIRECTORY, packages, entries: await readEntries(ROOT_DIRECTORY, packages) };
if (values.check !== true) writeReports(surface);
const problems = surfaceProblems(surface);
for (const problem of problems) console.log(problem);
const names = surface.entries.flatMap(publicNames);
console.log(problems.length === 0 ? `${names.length} public names are as reported` : `${problems.length} problems`);
process.exitCode = problems.length === 0 ? 0 : 1;
