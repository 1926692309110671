#!/usr/bin/env node
// The rest of the program is imported only after the version check, because older versions of Node.js cannot load it.
import { useCompileCache } from "./compile-cache.ts";
import { nodeVersionProblem } from "@aspenjs/runtime/internal/node-version";

const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  useCompileCache();
  void import("./process.ts").then(({ runProcess }) => runProcess());
} else {
  process.stderr.write(`aspen: unsupported: ${problem}\n`);
  process.exitCode = 1;
}
