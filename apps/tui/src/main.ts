#!/usr/bin/env node
// The rest of the program is imported only after the version check, because older versions of Node.js cannot load it.
import { nodeVersionProblem } from "@aspenjs/runtime/internal/node-version";

const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  const { runProgram } = await import("./program.ts");
  process.exit(await runProgram(process.argv.slice(2)));
} else {
  process.stderr.write(`aspen-tui: ${problem}\n`);
  process.exitCode = 1;
}
