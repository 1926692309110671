import type { LogEntry, LogStore } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { expect, test } from "vitest";
import { WriteTrace, type TracedStep } from "./trace-step.ts";

const ENTRY: LogEntry = { term: 1, index: 1, payload: { kind: "blank" } };

async function openStore(): Promise<LogStore> {
  const opened = await createMemoryLogStore({ storeId: "0".repeat(32) });
  assert(opened.kind !== "fault", "a new store opens");
  return opened.store;
}

test("without a tracer, a part is used as it is", async () => {
  const store = await openStore();
  expect(new WriteTrace(undefined).logStore(store)).toBe(store);
});

test("a sync of the log is a step, and the rest of the store works as before", async () => {
  const steps: TracedStep[] = [];
  const store = await openStore();
  const traced = new WriteTrace((step, work) => {
    steps.push(step);
    return work();
  }).logStore(store);
  await traced.append({ hardState: { term: 1, vote: undefined }, entries: [] });
  expect(await traced.append({ entries: [ENTRY] })).toEqual({ kind: "done" });
  expect(traced.state.last).toEqual({ term: 1, index: 1 });
  expect(traced.termRuns()).toEqual(store.termRuns());
  expect(steps).toEqual([{ name: "log.append", attributes: { "log.entries": 1, "log.last_index": 1 } }]);
});
