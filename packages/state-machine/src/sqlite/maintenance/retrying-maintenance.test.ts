import { expect, test } from "vitest";
import { originOf } from "../sqlite-fault.ts";
import type { AnyMaintenanceOutcome, Maintenance } from "./maintenance.ts";
import { RetryingMaintenance } from "./retrying-maintenance.ts";

const DONE = { kind: "done", result: undefined } as const;

/** Runs a task whose first attempt fails with this error, which arrives as it would from another thread. */
function runAfter(message: string, fields: { code: string; syscall: string }) {
  const origin = originOf(Object.assign(new Error(message), fields));
  const outcomes: AnyMaintenanceOutcome[] = [{ kind: "fault", fault: { code: "io_failed", message }, origin }, DONE];
  const thread = { run: async () => structuredClone(outcomes.shift()), close: async () => {} } as Maintenance;
  return new RetryingMaintenance(thread, {}).run({ kind: "pin", databasePath: "state.sqlite" });
}

test("a task that fails with EMFILE is retried, whatever its message says", async () => {
  expect(await runAfter("any text", { code: "EMFILE", syscall: "open" })).toEqual(DONE);
});

test("a failure of the disk is not retried, even if its message looks like a shortage", async () => {
  const message = "EMFILE: too many open files, open";
  const outcome = await runAfter(message, { code: "EIO", syscall: "read" });
  expect(outcome).toStrictEqual({ kind: "fault", fault: { code: "io_failed", message } });
});
