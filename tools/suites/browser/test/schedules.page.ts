import { connect, type AspenClient } from "@aspenjs/embedded";

let aspen: AspenClient;

export async function start(ticket: string): Promise<void> {
  // The deadline is generous, because the machine may be busy.
  aspen = await connect(ticket, { deadlineMs: 60_000 });
}

export const schedule = (cron: string): Promise<void> => aspen.queue("reports").schedule("daily", { cron }, "sales");

/** Uses a mirror, a lock, a transaction and a worker, and returns what the mirror has then. */
export async function useTheRest(): Promise<string | undefined> {
  const mirror = await aspen.mirror("done/");
  const queue = aspen.queue<string>("jobs");
  await queue.add("a job");
  const worker = queue.work((job) => aspen.withLock("one", () => aspen.transact((tx) => tx.put("done/job", job))));
  await queue.untilEmpty();
  await worker.close();
  await mirror.sync();
  return mirror.get("done/job");
}

export function canImport(path: string): Promise<boolean> {
  return import(path).then(
    () => true,
    () => false,
  );
}
