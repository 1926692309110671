/** An instance or a worker of the service in `backups/service.ts`. It also takes orders while `open` waits. */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError, connect, open, type OpenOptions } from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export type BackedUpInstance = typeof functions;

export interface Report {
  /** It is set when `open` has resolved. */
  clusterId?: string;
  readonly waits: string[];
  readonly warnings: { readonly code: unknown; readonly message: string; readonly detail: unknown }[];
}

const LOAD_PAUSE_MS = 500;
const report: Report = { waits: [], warnings: [] };
const resources = new AsyncDisposableStack();

process.on("warning", ({ code, message, detail }: Error & { code?: string; detail?: string }) => {
  report.warnings.push({ code, message, detail });
});

// A failure of `serve` or `work` ends the process, and so fails the next order.
const functions = {
  serve: async (options: OpenOptions) => void serve(options),
  work: async (name: string, peers: string[], secret: string) => void work(name, peers, secret),
  report: async () => report,
  close: () => resources.disposeAsync(),
};
offer(functions);

async function serve(options: OpenOptions): Promise<void> {
  const aspen = resources.use(await open({ ...options, onWaiting: (reason) => void report.waits.push(reason) }));
  report.clusterId = (await aspen.cluster.currentState({ deadlineMs: 60_000 })).clusterId;
}

async function work(name: string, peers: string[], secret: string): Promise<void> {
  const aspen = await connect({ peers, secret, deadlineMs: 120_000 });
  aspen.queue<number>("naps", { keep: { completed: { count: 1 } } }).work(async (napMs, { step, sleep }) => {
    const receipt = await step("charge", () => randomUUID());
    await sleep("nap", napMs);
    return receipt;
  });
  // Each worker has a queue of its own, so that the test can tell that both work.
  const [own, scheduled] = [aspen.queue<string>(name), aspen.queue<string>("scheduled")];
  for (const queue of [own, scheduled]) queue.work((key) => aspen.put(key, "done"));
  while (process.connected) {
    await own.add(`ran/${name}`).catch((error: unknown) => {
      const isOutage = error instanceof AspenError && (error.retryable || error.details["outcome"] !== undefined);
      if (!isOutage) throw error;
    });
    await delay(LOAD_PAUSE_MS);
  }
}
