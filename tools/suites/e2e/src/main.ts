/**
 * `pnpm tool worst-day --keys 1000000`: installs the committed sources as a user does, and shows that a cluster survives
 * the loss of all its data directories. `--sources` uses the checkout instead.
 */
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { liveThroughWorstDay, type Programs } from "./worst-day/worst-day.ts";

const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const INSTALL_MS_MAX = 1_800_000;
const SOURCES: Programs = {
  node: join(ROOT, "apps/node/src/main.ts"),
  commandLine: join(ROOT, "apps/cli/src/main.ts"),
};

interface Manifest {
  readonly bin: Readonly<Record<"aspen" | "aspen-node", string>>;
}

const { values } = parseArgs({
  options: {
    keys: { type: "string", default: "50000" },
    nodes: { type: "string", default: "5" },
    sources: { type: "boolean", default: false },
  },
});
const keyCount = Number(values.keys);
const project = await mkdtemp(join(tmpdir(), "aspen-installed-"));
try {
  await liveThroughWorstDay({
    programs: values.sources ? SOURCES : await install(project),
    content: { keyCount, valueBytes: 100, leaseCount: 100, blobCount: 4, blobBytes: 8 * 1_048_576 },
    nodesBefore: 3,
    nodesAfter: Number(values.nodes),
    report: (line) => process.stdout.write(`${line}\n`),
  });
} finally {
  await rm(project, { recursive: true });
}

async function install(directory: string): Promise<Programs> {
  await writeFile(join(directory, "package.json"), "{}");
  const words = ["install", "--no-audit", "--no-fund", "--allow-git=all", `git+file://${ROOT}`];
  await promisify(execFile)("npm", words, { cwd: directory, timeout: INSTALL_MS_MAX });
  process.stdout.write("the packages are installed\n");
  const installed = join(directory, "node_modules/aspen");
  const { bin } = JSON.parse(await readFile(join(installed, "package.json"), "utf8")) as Manifest;
  return { node: join(installed, bin["aspen-node"]), commandLine: join(installed, bin.aspen) };
}
