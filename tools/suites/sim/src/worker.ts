/** A process that simulates one seed after another for `worker-pool.ts`. */
import { inspect } from "node:util";
import { drawRunOptions, simulateRun, type Violation } from "@aspenjs/simulation";
import { withStateDisks } from "./state-directory.ts";
import { SUITES } from "./suites.ts";
import { DETERMINISM, type SeedRequest, type SeedResult, type WorkerMessage } from "./worker-message.ts";

type Report = Omit<SeedResult, "seed" | "cpuMs">;

const STACK_FRAMES = 50;

// Creating stacks is slow, and the errors of a healthy run need none.
Error.stackTraceLimit = 0;

// Ctrl-C is ignored here. It reaches all processes of the terminal, but the parent ends its workers itself.
process.on("SIGINT", () => {});

process.on("message", (request: SeedRequest) => {
  void answer(request);
});

async function answer(request: SeedRequest): Promise<void> {
  try {
    send({ kind: "simulated", result: await simulate(request) });
  } catch (error) {
    send({ kind: "crashed", crash: { seed: request.seed, error: await errorWithStack(error, request) } });
  }
}

async function simulate({ seed, choices, isTwice, stateKind, suite }: SeedRequest): Promise<SeedResult> {
  const before = process.cpuUsage();
  const run = async (): Promise<Report> => {
    if (suite !== undefined) return SUITES[suite].simulate(seed);
    const options = drawRunOptions(seed, choices);
    const report = await withStateDisks(stateKind, (environment) => simulateRun(options, environment));
    return { violation: report.violation, metrics: report.metrics, traceHash: report.traceHash };
  };
  const first = await run();
  const violation = isTwice ? compareRuns(first, await run()) : first.violation;
  const { user, system } = process.cpuUsage(before);
  return { ...first, seed, violation, cpuMs: (user + system) / 1_000 };
}

/** Runs the seed again with stack traces enabled, because the first error was created without a stack. */
async function errorWithStack(error: unknown, request: SeedRequest): Promise<string> {
  Error.stackTraceLimit = STACK_FRAMES;
  try {
    await simulate(request);
  } catch (repeated) {
    return inspect(repeated);
  } finally {
    Error.stackTraceLimit = 0;
  }
  return `${inspect(error)}, which did not happen again`;
}

function compareRuns(first: Report, second: Report): Violation | undefined {
  if (first.traceHash === second.traceHash) return first.violation;
  const message = `two runs of one seed differ: ${first.traceHash} and ${second.traceHash}`;
  return { checker: DETERMINISM, message, atUs: 0 };
}

function send(message: WorkerMessage): void {
  process.send?.(message);
}
