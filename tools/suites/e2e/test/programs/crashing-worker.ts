/** A worker of BullMQ or Aspen that kills its process when it gets a job. It also ends once the queue has a failed job. */
import { writeSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

const [system, address, options] = JSON.parse(process.argv[2] ?? "");

function end(report: { startedAtMs?: number }): void {
  writeSync(1, JSON.stringify(report));
  process.kill(process.pid, "SIGKILL");
}

async function start(): Promise<() => Promise<number>> {
  const crash = async () => end({ startedAtMs: Date.now() });
  if (system === "aspen") {
    const { connect } = await import("@aspenjs/embedded");
    const queue = (await connect(address)).queue("mail");
    queue.work(crash, { ...options, onError: () => {} });
    return () => queue.count("dead");
  }
  const { Queue, Worker } = await import("bullmq");
  await new Worker("mail", crash, { connection: address, ...options }).waitUntilReady();
  const queue = new Queue("mail", { connection: address });
  return () => queue.getFailedCount();
}

const failedCount = await start();
for (let round = 0; round < 1_200; round += 1) {
  if ((await failedCount()) > 0) end({});
  await setTimeout(100);
}
throw new Error("the worker got no job in two minutes");
