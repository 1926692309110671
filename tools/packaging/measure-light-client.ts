/**
 * Installs the light client and `etcd3`, each alone in an empty project, and prints what they take.
 *
 *     pnpm tool measure-light-client
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { LIGHT_CLIENT_FOLDER } from "./bundling/light-client.ts";
import { requireCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { NPM_FLAGS } from "./checks.ts";
import { footprintOf } from "./footprint.ts";

interface Sample {
  readonly wallMs: number;
  readonly cpuMs: number;
}

const ETCD3 = "etcd3@1.1.2";
const RUN_COUNT = 31;
const TIMED_IMPORT = `const [cpu, start] = [process.cpuUsage(), performance.now()];
await import(process.argv[1]);
const [{ user, system }, wallMs] = [process.cpuUsage(cpu), performance.now() - start];
console.log(JSON.stringify({ wallMs, cpuMs: (user + system) / 1000 }));`;

const scratch = mkdtempSync(join(tmpdir(), "aspen-measure-"));
try {
  const tarball = join(scratch, "connect.tgz");
  const source = { cwd: join(ROOT_DIRECTORY, LIGHT_CLIENT_FOLDER) };
  await requireCommand("pnpm", ["run", "build"], source);
  await requireCommand("pnpm", ["pack", "--out", tarball], source);
  const clients = [await install("@aspenjs/connect", tarball), await install("etcd3", ETCD3)];
  // The two clients take turns, so that other load on the machine slows both alike.
  for (let run = 0; run < RUN_COUNT; run += 1) {
    for (const { name, project, samples } of clients) samples.push(await timeImport(name, project));
  }
  console.log(`Node.js ${process.version}, ${cpus()[0]?.model}; medians of ${RUN_COUNT} new processes`);
  console.table(Object.fromEntries(clients.map(({ name, project, samples }) => [name, rowOf(project, samples)])));
} finally {
  rmSync(scratch, { recursive: true });
}

async function install(name: string, from: string): Promise<{ name: string; project: string; samples: Sample[] }> {
  const project = join(scratch, name.replace("/", "-"));
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  await requireCommand("npm", ["install", "--ignore-scripts", ...NPM_FLAGS, from], { cwd: project });
  return { name, project, samples: [] };
}

async function timeImport(name: string, cwd: string): Promise<Sample> {
  const options = { cwd, env: { NODE_DISABLE_COMPILE_CACHE: "1" } };
  const output = await requireCommand(process.execPath, ["--input-type=module", "-e", TIMED_IMPORT, name], options);
  return JSON.parse(output) as Sample;
}

function rowOf(project: string, samples: readonly Sample[]): object {
  const { packages, bytes, nativeFiles } = footprintOf(project);
  const median = (field: keyof Sample): number =>
    Math.round(
      samples.map((sample) => sample[field]).toSorted((left, right) => left - right)[samples.length >> 1] ?? NaN,
    );
  return {
    packages: packages.length,
    MB: Number((bytes / 1e6).toFixed(1)),
    "native files": nativeFiles.length,
    "import, ms": median("wallMs"),
    "import, ms of CPU": median("cpuMs"),
  };
}
