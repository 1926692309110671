/** A worker in a process of its own, which `sleep-upgrade.ts` kills or closes while its jobs sleep. */
import { connect } from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

const resources = new AsyncDisposableStack();
const functions = {
  async work(ticket: string, name: string): Promise<void> {
    const queue = resources.use(await connect(ticket)).queue<number>(name, { attempts: 1 });
    const worker = queue.work(
      async (delayMs, { step, sleep }) => {
        await step("charge", () => 1);
        await sleep("cool-off", delayMs);
        throw new Error("the worker was not stopped before the end of the sleep");
      },
      { ttlMs: 3_000 },
    );
    resources.use(worker);
  },
  close: () => resources.disposeAsync(),
};

export type SleepingWorker = typeof functions;

offer(functions);
