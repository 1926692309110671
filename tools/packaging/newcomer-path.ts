/**
 * Does what the manual tells a newcomer to do, in a project that has Aspen installed: starts the services, founds a
 * cluster, and runs the program, as JavaScript, as TypeScript, and compiled. The commands and the program are those of the
 * page on deploying.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "../support/helpers/free-ports.ts";
import { fencedBlocks } from "../support/helpers/readme-example.ts";
import { requireCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

export interface NewcomerProject {
  /** The folder of a project that has Aspen in its `node_modules`. */
  readonly directory: string;
  /** The folder of the `node` to use. */
  readonly nodeDirectory: string;
  /** What the program imports instead of `aspen`, if the packages are installed one by one. */
  readonly packageName?: string;
}

const PAGE = "docs/operations/deploy.md";
const START_MS_MAX = 180_000;
const COMMAND_MS_MAX = 180_000;

/** @throws Error with the output of the first command that fails */
export async function walkNewcomerPath({ directory, nodeDirectory, packageName }: NewcomerProject): Promise<void> {
  const { program, secret, services, use } = pageSteps();
  const folder = join(directory, `newcomer-${process.hrtime.bigint()}`);
  mkdirSync(folder);
  const bins = [nodeDirectory, join(directory, "node_modules/.bin"), process.env["PATH"]];
  const environment = { PATH: bins.join(delimiter), ASPEN_TICKET: "" };
  const run = async (command: string): Promise<string> =>
    requireCommand("bash", ["-c", command], { cwd: folder, env: environment, timeoutMs: COMMAND_MS_MAX });

  writeFileSync(join(folder, "hello.mjs"), packageName === undefined ? program : program.replace("aspen", packageName));
  await run(secret);
  const started: ChildProcess[] = [];
  try {
    for (const service of await onFreePorts(services)) {
      const options = {
        cwd: folder,
        env: { ...process.env, ...environment },
        detached: true,
        stdio: "ignore",
      } as const;
      started.push(spawn("bash", ["-c", service], options));
    }
    await waitForFiles(services.map((_, position) => join(folder, `${position + 1}/node.json`)));
    expectGreeting(await run(`set -e\n${use}`));
    const runProgram = use.split("\n").find((line) => line.includes("hello.mjs")) ?? "";
    await run("cp hello.mjs hello.mts");
    expectGreeting(await run(runProgram.replace("hello.mjs", "hello.mts")));
    const types = join(ROOT_DIRECTORY, "node_modules/@types");
    const compiler = join(ROOT_DIRECTORY, "node_modules/.bin/tsc");
    await run(`"${compiler}" --strict --module nodenext --types node --typeRoots "${types}" --outDir out hello.mts`);
    expectGreeting(await run(runProgram.replace("hello.mjs", "out/hello.mjs")));
  } finally {
    await Promise.all(started.map(stop));
  }
}

interface PageSteps {
  readonly program: string;
  /** The command that creates the secret of the cluster. */
  readonly secret: string;
  /** Commands that run until they are stopped. */
  readonly services: readonly string[];
  /** The commands that make a ticket and run the program. */
  readonly use: string;
}

function pageSteps(): PageSteps {
  const blocks = fencedBlocks(readFileSync(join(ROOT_DIRECTORY, PAGE), "utf8"));
  const blockWith = (language: string, text: string): string => {
    const block = blocks.find((each) => each.language === language && each.code.includes(text));
    if (block === undefined) throw new Error(`${PAGE} has no ${language} block with ${text}`);
    return block.code.trim();
  };
  return {
    program: blockWith("js", "connect("),
    secret: blockWith("sh", "> cluster.secret"),
    services: blockWith("sh", "aspen-node --data-dir").split("\n"),
    use: blockWith("sh", "aspen cluster ticket"),
  };
}

/** Replaces the ports in the manual's commands with free ones, because they may be in use on this machine. */
async function onFreePorts(services: readonly string[]): Promise<readonly string[]> {
  const ports = await freePorts(services.length);
  return services.map((service) => service.replaceAll(/:760(\d)/g, (_, number) => `:${ports[Number(number) - 1]}`));
}

async function waitForFiles(paths: readonly string[]): Promise<void> {
  const endMs = performance.now() + START_MS_MAX;
  while (!paths.every((path) => existsSync(path))) {
    if (performance.now() > endMs) throw new Error(`a service has not written ${paths.join(" or ")}`);
    await delay(50);
  }
}

function expectGreeting(output: string): void {
  if (output.trim().split("\n").at(-1) !== "hello") throw new Error(`the program printed ${output}`);
}

/** Signals the service's whole process group, because `npx` and the shells around the service forward no signals. */
async function stop(service: ChildProcess): Promise<void> {
  if (service.pid === undefined || service.exitCode !== null) return;
  const end = once(service, "exit");
  process.kill(-service.pid, "SIGTERM");
  await end;
}
