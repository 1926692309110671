/** Runs the programs in `examples` as their README says, kills the leader, and checks what they print afterwards. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { allOf, record } from "../../packaging/checks.ts";
import { Shell, type Job } from "../../suites/help-examples/src/shell.ts";
import type { TrialCluster } from "../../support/helpers/trial-cluster.ts";
import { freePort } from "../../support/helpers/free-ports.ts";
import type { Command } from "./installation.ts";

interface Leader {
  readonly nodeId: number;
  readonly addresses: readonly string[];
}

/** The most lines that each example may have, including empty lines and comments. */
const LINES_MAX: Readonly<Record<string, number>> = {
  "live-configuration.ts": 8,
  "service-registry.ts": 10,
  "contended-update.ts": 4,
  "embedded-nodes.ts": 8,
  "replicated-counter.ts": 20,
};
const UPDATES_PER_INSTANCE = 500;
/** The timeout of each wait. It is generous, because it is meant to catch hangs, not slowness. */
const WAIT_MS_MAX = 120_000;

/** Runs all examples. @param directory holds a copy of the examples' files, from which `aspen` can be imported */
export async function checkExamples(directory: string, node: Command, cluster: TrialCluster): Promise<void> {
  record("lengths of the examples", lengthProblems(directory));
  const command = node.map((word) => `"${word}"`).join(" ");
  const scene = async (title: string, play: (terminal: Terminal) => Promise<void>): Promise<void> => {
    const terminal = new Terminal(directory, command, cluster.ticket);
    const problems = await play(terminal).then(
      () => [],
      (error: unknown) => [String(error)],
    );
    await terminal.close();
    record(`${title} through kill -9 of the leader`, problems);
  };
  await scene("configuration, registry and update", (terminal) => connectedExamples(terminal, cluster));
  await allOf([
    scene("embedded nodes", (terminal) => countingInstances(terminal, "embedded-nodes", embeddedLeader)),
    scene("replicated counter", (terminal) => countingInstances(terminal, "replicated-counter", printedLeader)),
  ]);
}

function lengthProblems(directory: string): string[] {
  const files = new Set([...Object.keys(LINES_MAX), ...readdirSync(directory).filter((file) => file.endsWith(".ts"))]);
  return [...files].flatMap((file) => {
    const linesMax = LINES_MAX[file];
    if (linesMax === undefined) return [`${file} is not checked: add it to example-failovers.ts`];
    const lineCount = readFileSync(join(directory, file), "utf8").trimEnd().split("\n").length;
    return lineCount > linesMax ? [`${file} has ${lineCount} lines, and may have ${linesMax}`] : [];
  });
}

class Terminal {
  readonly #shell: Shell;
  readonly #node: string;

  constructor(directory: string, node: string, ticket: string) {
    const variables = { ASPEN_TICKET: ticket, ASPEN_SECRET: randomBytes(32).toString("hex"), NO_COLOR: "1" };
    this.#shell = new Shell(directory, { ...process.env, ...variables });
    this.#node = node;
  }

  start(programArguments: string): Job {
    return this.#shell.start(`exec ${this.#node} --no-warnings ${programArguments}`);
  }

  /** Evaluates an expression in a new process. @param expression may use the client `aspen`, but no single quotes */
  async evaluate(expression: string, ticketFile?: string): Promise<unknown> {
    const program = `import { connect } from "aspen"; const aspen = await connect();
      console.log(JSON.stringify((await ${expression}) ?? null)); await aspen.close();`;
    const ticket = ticketFile === undefined ? "" : `ASPEN_TICKET=$(cat ${ticketFile})`;
    return JSON.parse(
      await this.#shell.run(`${ticket} ${this.#node} --no-warnings --input-type=module -e '${program}'`),
    );
  }

  async leader(ticketFile?: string): Promise<Leader> {
    return until(
      "a leader",
      async () => ((await this.evaluate("aspen.cluster.getLeader()", ticketFile)) as Leader | null) ?? undefined,
    );
  }

  async close(): Promise<void> {
    await this.#shell.close();
  }
}

async function connectedExamples(terminal: Terminal, cluster: TrialCluster): Promise<void> {
  await terminal.evaluate('aspen.put("config/theme", "light")');
  const configuration = terminal.start("live-configuration.ts");
  const first = terminal.start("service-registry.ts one");
  const second = terminal.start("service-registry.ts two");
  await configuration.waitFor(/theme: 'light'/);
  await first.waitFor(/live: one two$/m);
  await second.waitFor(/live: one two$/m);
  const nodeFile = join(cluster.directory, String((await terminal.leader()).nodeId), "node.json");
  const updates = [terminal.start("contended-update.ts"), terminal.start("contended-update.ts")];
  await until("an update", () => updates.flatMap(numbersOf)[0]);

  process.kill((JSON.parse(readFileSync(nodeFile, "utf8")) as { readonly pid: number }).pid, "SIGKILL");

  for (const update of updates) await update.expectExit();
  const everyCount = Array.from({ length: updates.length * UPDATES_PER_INSTANCE }, (_, position) => position + 1);
  assert.deepEqual(sorted(updates.flatMap(numbersOf)), everyCount, "an update was lost or applied twice");
  await terminal.evaluate('aspen.put("config/theme", "dark")');
  await configuration.waitFor(/^theme is now dark$/m);
  const third = terminal.start("service-registry.ts three");
  for (const instance of [first, second, third]) await instance.waitFor(/live: one three two$/m);
  await second.interrupt();
  await first.waitFor(/live: one three$/m);
}

interface Instance {
  readonly job: Job;
  readonly directory: string;
  readonly port: number;
}

type FindLeader = (instances: readonly Instance[], terminal: Terminal) => Promise<Instance | undefined>;

/**
 * Runs three instances of an example that add to one counter and print each result. The leader is killed and later
 * restarted, and no addition may be lost or applied twice.
 */
async function countingInstances(terminal: Terminal, example: string, findLeader: FindLeader): Promise<void> {
  const ports = [await freePort(), await freePort(), await freePort()];
  const peers = ports.map((port) => `127.0.0.1:${port}`).join(" ");
  const start = (port: number): Instance => {
    const directory = `data-${port}`;
    return { job: terminal.start(`${example}.ts ${directory} 127.0.0.1:${port} ${peers}`), directory, port };
  };
  const instances = ports.map(start);
  for (const { job } of instances) await moreCounts(job, 1);
  const leader = await until("a leader", () => findLeader(instances, terminal));

  await leader.job.kill();

  // Each survivor must print four more results, because the first two may be from before the kill.
  await Promise.all(instances.filter((instance) => instance !== leader).map(({ job }) => moreCounts(job, 4)));
  const returned = start(leader.port);
  await moreCounts(returned.job, 1);
  const [latest = 0] = numbersOf(returned.job);
  const jobs = [...instances, returned].map(({ job }) => job);
  for (const job of jobs.filter((each) => each !== leader.job)) {
    await until(`a count from ${latest} on`, () => numbersOf(job).find((count) => count >= latest));
  }
  const counts = sorted(jobs.flatMap(numbersOf).filter((count) => count <= latest));
  assert.equal(new Set(counts).size, counts.length, `a result came twice: ${counts.join(" ")}`);
  // One result may be missing, because the leader may have died between its own addition and printing it.
  assert.ok(counts.length >= latest - 1, `an addition was applied twice: ${counts.join(" ")}`);
}

async function embeddedLeader(instances: readonly Instance[], terminal: Terminal): Promise<Instance | undefined> {
  const { addresses } = await terminal.leader(`${instances[0]?.directory}/ticket`);
  return instances.find(({ port }) => addresses.some((address) => address.includes(`/tcp/${port}`)));
}

async function printedLeader(instances: readonly Instance[]): Promise<Instance | undefined> {
  return instances.find(({ job }) => job.output.endsWith(" leader\n"));
}

async function moreCounts(job: Job, more: number): Promise<void> {
  await job.waitFor(new RegExp(`^(\\d+.*\\n){${numbersOf(job).length + more}}`));
}

/** Returns the numbers with which the complete lines of the job's output start. */
function numbersOf(job: Job): number[] {
  return (job.output.match(/^\d+(?=.*\n)/gm) ?? []).map(Number);
}

function sorted(numbers: readonly number[]): number[] {
  return numbers.toSorted((left, right) => left - right);
}

async function until<Value>(what: string, find: () => Value | undefined | Promise<Value | undefined>): Promise<Value> {
  for (const endMs = performance.now() + WAIT_MS_MAX; performance.now() < endMs; await delay(20)) {
    const found = await find();
    if (found !== undefined) return found;
  }
  throw new Error(`waited in vain for ${what}`);
}
