import { openMemory, type JobContext } from "@aspenjs/embedded";
import { onTestFinished, vi } from "vitest";
import { recordSpans } from "./recorder.ts";

/** The SDK is registered after the client is opened, which is the harder order. */
export async function setUp(options = {}, faults = {}) {
  const logger = {
    debug() {},
    info() {},
    warn: vi.fn<(...given: unknown[]) => void>(),
    error: vi.fn<(...given: unknown[]) => void>(),
  };
  const aspen = await openMemory({ tracing: true, logger, ...options });
  const recorder = recordSpans(faults);
  onTestFinished(() => aspen.close().finally(recorder[Symbol.dispose]));
  const queue = aspen.queue("q", { attempts: 1 });
  /** @param sleep the sleep to end whenever a job is suspended. Without it, a snooze or a backoff is ended. */
  const drain = async (
    handler: (job: unknown, context: JobContext) => unknown = () => {},
    sleep: string | false = false,
  ) => {
    const worker = queue.work(handler, {
      onEnd: ({ id }, outcome) => void (outcome === "suspended" && queue.wake(id, { sleep })),
    });
    await queue.untilEmpty();
    await worker.close();
  };
  return { ...recorder, recorder, aspen, queue, logger, drain };
}

export function fail(): never {
  throw new RangeError("SECRET");
}
