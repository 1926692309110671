#!/usr/bin/env node
// The rest of the program is imported only after the version check, because older versions of Node.js cannot load it.
import { nodeVersionProblem } from "@aspenjs/runtime/internal/node-version";
import { limitMemory } from "./process-memory.ts";

const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  limitMemory();
  const { runProgram } = await import("./program.ts");
  await runProgram();
} else {
  process.stderr.write(`aspen-node: unsupported: ${problem}\n`);
  process.exitCode = 1;
}
