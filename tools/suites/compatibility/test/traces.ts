/** Releases from 0.7.0 on have added the jobs of the queue "traced" within the trace below. */
import type { AspenClient } from "@aspenjs/embedded";
import { expect } from "vitest";
import { recordSpans } from "../../e2e/test/tracing/recorder.ts";

const TRACE = ["0123456789abcdef0123456789abcdef", "shop=north"];
const DAY_MS = 86_400_000;

/** @param aspen a client with `tracing: true` */
export async function expectTraces(aspen: Pick<AspenClient, "queue">): Promise<void> {
  using recorder = recordSpans();
  const queue = aspen.queue("traced");
  await queue.wake("asleep", { sleep: "rest" });
  await queue.dead.retry("dead");
  const worker = queue.work((_, { id, sleep }) => (id === "asleep" ? sleep("rest", DAY_MS) : undefined));
  await queue.untilEmpty();
  await worker.close();
  const runs = recorder.spans.filter(({ name }) => name === "process traced").map((span) => span.spanContext());
  expect(runs.map(({ traceId, traceState }) => [traceId, traceState?.serialize()])).toEqual([TRACE, TRACE, TRACE]);
}
