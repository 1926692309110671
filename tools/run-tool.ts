/**
 * Runs the tools that are needed too rarely for a script in the root. Without a name, it lists them.
 *
 *     pnpm tool [NAME] [arguments of the tool…]
 */
import { spawnSync } from "node:child_process";
import { ROOT_DIRECTORY } from "./support/helpers/workspace.ts";

const TOOLS = [
  {
    name: "api-report",
    purpose: "rewrites the API reports, after a change of a public name or type",
    nodeArguments: ["tools/checks/api-report/main.ts"],
  },
  {
    name: "costs",
    purpose: "rewrites the table of what each operation costs",
    nodeArguments: ["tools/suites/e2e/src/operation-costs/main.ts"],
  },
  {
    name: "docs:generate",
    purpose: "rewrites the reference, after a change of a command, setting, limit, error or metric",
    nodeArguments: ["node_modules/vitest/vitest.mjs", "run", "tools/docs/manual/reference-pages.test.ts", "--update"],
  },
  {
    name: "docs:check",
    purpose: "runs the code blocks of the manual, or of the given pages",
    nodeArguments: ["tools/docs/manual/check-on-sources.ts"],
  },
  {
    name: "help-examples",
    purpose: "runs the examples in the help texts",
    nodeArguments: ["tools/suites/help-examples/src/main.ts"],
  },
  {
    name: "fuzz",
    purpose: "tests decoders with random input",
    nodeArguments: [
      "--conditions=@aspenjs/source",
      "--min-semi-space-size=16",
      "--max-semi-space-size=16",
      "tools/suites/fuzz/src/main.ts",
    ],
  },
  {
    name: "entries",
    purpose: "calls the public functions of the single packages with wrong arguments",
    nodeArguments: ["--conditions=@aspenjs/source", "tools/suites/entries/src/main.ts"],
  },
  {
    name: "bit-flips",
    purpose: "starts nodes on data with flipped bits",
    nodeArguments: ["--conditions=@aspenjs/source", "tools/suites/e2e/src/bit-flips/main.ts"],
  },
  {
    name: "power-cuts",
    purpose: "cuts the power of a cluster on ext4; needs root",
    nodeArguments: ["--conditions=@aspenjs/source", "tools/suites/e2e/src/ext4-cuts/main.ts"],
  },
  {
    name: "worst-day",
    purpose: "restores a cluster that has lost all its disks",
    nodeArguments: ["--conditions=@aspenjs/source", "tools/suites/e2e/src/main.ts"],
  },
  {
    name: "sim:coverage",
    purpose: "measures how much of each feature the simulation runs",
    nodeArguments: ["--conditions=@aspenjs/source", "tools/suites/sim/src/coverage.ts"],
  },
  {
    name: "measure-light-client",
    purpose: "measures the size and import time of @aspenjs/connect",
    nodeArguments: ["tools/packaging/measure-light-client.ts"],
  },
  {
    name: "version-packages",
    purpose: "turns the changesets into a version and its changelog",
    nodeArguments: ["tools/packaging/version-packages.ts"],
  },
];

const [chosen = "--help", ...toolArguments] = process.argv.slice(2);
const tool = TOOLS.find(({ name }) => name === chosen);
if (tool === undefined) {
  if (chosen !== "--help") {
    console.error(`No tool is called ${chosen}. Choose one of these:`);
    process.exitCode = 1;
  }
  for (const { name, purpose } of TOOLS) console.log(`pnpm tool ${name.padEnd(21)} ${purpose}`);
} else {
  // The terminal sends Ctrl-C to the tool too. This process waits while the tool cleans up or prints its summary.
  process.on("SIGINT", () => {});
  const { status, error } = spawnSync(process.execPath, [...tool.nodeArguments, ...toolArguments], {
    cwd: ROOT_DIRECTORY,
    stdio: "inherit",
  });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
}
