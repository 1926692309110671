/** Runs the programs of a user on Node.js, Bun and Deno, with the installed packages. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { oldestNodeDirectory } from "../suites/help-examples/src/oldest-node.ts";
import { otherRuntimes } from "../suites/help-examples/src/other-runtimes.ts";
import { Job } from "../suites/help-examples/src/shell.ts";
import { startTrialCluster } from "../support/helpers/trial-cluster.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { record } from "./checks.ts";

interface Tour {
  readonly title: string;
  readonly job: Job;
}

interface Project {
  readonly directory: string;
  /** The name of the package that the program imports in this project. */
  readonly packageName: string;
}

const CLIENT_TOUR = "packages/connect/test/programs/client-tour.ts";
export const EMBEDDED_TOUR = "packages/embedded/test/programs/embedded-tour.ts";
/** These steps of the embedded tour run on Bun and Deno, for which Aspen promises neither clusters nor commands. */
const STEPS_OF_OTHERS = ["memory", "values", "restart", "backup"];
const LEADER = /the leader is (\d+)/;

/**
 * Runs a client program on each runtime against one cluster, and kills the leader while they all run.
 * @param fromGit a project with `aspen`
 * @param light a project with `@aspenjs/connect`
 */
export async function checkClients(fromGit: string, light: string, scratch: string): Promise<void> {
  const cluster = await startTrialCluster([join(fromGit, "node_modules/.bin/aspen")], join(scratch, "failover"), 3);
  const variables = { ASPEN_TICKET: cluster.ticket };
  const tours = [
    ...startTours(CLIENT_TOUR, { directory: fromGit, packageName: "aspen" }, others(), { variables }),
    ...startTours(
      CLIENT_TOUR,
      { directory: light, packageName: "@aspenjs/connect" },
      { ...nodes(), ...others() },
      { variables },
    ),
  ];
  try {
    // A program that has failed by now is reported by `finish` below.
    await Promise.allSettled(tours.map(({ job }) => job.waitFor(LEADER)));
    const leader = tours.flatMap(({ job }) => LEADER.exec(job.output)?.[1] ?? []).at(-1);
    if (leader !== undefined) {
      const nodeFile = readFileSync(join(cluster.directory, leader, "node.json"), "utf8");
      process.kill((JSON.parse(nodeFile) as { readonly pid: number }).pid, "SIGKILL");
    }
    await Promise.all(tours.map(finish));
  } finally {
    await Promise.all(tours.map(({ job }) => job.kill()));
    await cluster.stop();
  }
}

export async function checkEmbedded(fromGit: string): Promise<void> {
  const project = { directory: fromGit, packageName: "aspen" };
  const flags = STEPS_OF_OTHERS.map((step) => `--step=${step}`);
  await Promise.all(startTours(EMBEDDED_TOUR, project, others(), { flags }).map(finish));
}

/** Returns the code of a tour, changed so that it imports the installed package. */
export function tourCode(source: string, packageName: string): string {
  return readFileSync(join(ROOT_DIRECTORY, source), "utf8").replace(/"@aspenjs\/\w+"/, `"${packageName}"`);
}

/** The beginning of a command line, by the name of its runtime. */
type Runtimes = Readonly<Record<string, string>>;

function nodes(): Runtimes {
  const oldest = oldestNodeDirectory();
  const current = { node: `"${process.execPath}"` };
  return oldest === undefined ? current : { ...current, "oldest-node": `"${join(oldest, "node")}"` };
}

function others(): Runtimes {
  const programs = otherRuntimes();
  if (programs === undefined) {
    console.log("skipped Bun and Deno, which are pinned for Linux only");
    return {};
  }
  return { bun: `"${programs.bun}" --no-install`, deno: `"${programs.deno}" run --allow-all --cached-only --no-lock` };
}

/** Starts the program once on each runtime. Each process gets a unique name as its argument. */
function startTours(
  source: string,
  { directory, packageName }: Project,
  runtimes: Runtimes,
  { variables = {}, flags = [] }: { variables?: Readonly<Record<string, string>>; flags?: readonly string[] },
): Tour[] {
  const name = basename(source, ".ts");
  writeFileSync(join(directory, `${name}.mts`), tourCode(source, packageName));
  // Bun and Deno must not contact their makers, or keep files in the home of the user.
  const isolation = { HOME: directory, DO_NOT_TRACK: "1", DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
  const env = { PATH: process.env["PATH"], ...isolation, ...variables };
  return Object.entries(runtimes).map(([runtime, command]) => ({
    title: `${name} with ${packageName}, on ${runtime}`,
    job: new Job(`${command} ${name}.mts ${runtime}-${basename(packageName)} ${flags.join(" ")}`, directory, env),
  }));
}

/** Closes the program's input, and records whether it then prints `done` and exits by itself. */
async function finish({ title, job }: Tour): Promise<void> {
  job.endInput();
  try {
    await job.expectExit();
    await job.waitFor(/^done$/m);
    record(title, []);
  } catch (error) {
    record(title, [String(error)]);
  }
}
