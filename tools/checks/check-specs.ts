/**
 * Checks that every invariant of a SPEC.md is cited by the code that keeps it and by a test, and that no id is defined
 * twice in the project. The rules are in `spec-table.ts`.
 *
 *     node tools/checks/check-specs.ts
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  definitionsInSource,
  duplicateProblems,
  specProblems,
  specRows,
  type InvariantDefinition,
} from "./spec-table.ts";
import { listFiles, readWorkspace, TOOL_GROUPS } from "../support/helpers/workspace.ts";

const definitions: InvariantDefinition[] = [];
let problemCount = 0;
for (const { folder, directory } of readWorkspace(["packages", "apps", ...TOOL_GROUPS])) {
  const files = listFiles(directory)
    .filter((path) => /^(src|test)\/.+\.(ts|tsx|txt)$/.test(path))
    .map((path) => ({ path, text: readFileSync(join(directory, path), "utf8") }));
  const specPath = join(directory, "SPEC.md");
  if (existsSync(specPath)) {
    const spec = readFileSync(specPath, "utf8");
    const rows = specRows(spec);
    definitions.push(...rows.map(({ id, line }) => ({ id, place: `${folder}/SPEC.md:${line}` })));
    const problems = specProblems(spec, files).map((problem) => `${folder}/${problem}`);
    if (problems.length === 0) console.log(`${folder}/SPEC.md: ${rows.length} invariants, all kept and tested`);
    report(problems);
  }
  definitions.push(...files.flatMap(({ path, text }) => definitionsInSource(`${folder}/${path}`, text)));
}
report(duplicateProblems(definitions));
console.log(`${definitions.length} invariants in all`);
process.exitCode = problemCount === 0 ? 0 : 1;

function report(problems: readonly string[]): void {
  for (const problem of problems) console.log(problem);
  problemCount += problems.length;
}
