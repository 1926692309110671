import { HistoryError } from "../model.ts";
import type { Operation } from "./operation.ts";

/** @throws {HistoryError} for a history that cannot have been recorded */
export function validateHistory(
  operations: readonly Operation<unknown, unknown>[],
  areProcessesSequential: boolean,
): void {
  for (const [index, operation] of operations.entries()) validateTimes(operation, index);
  if (areProcessesSequential) validateProcesses(operations);
}

function validateTimes({ processId, invokedAt, outcome }: Operation<unknown, unknown>, index: number): void {
  const name = `operation ${index} (process ${processId})`;
  if (!Number.isFinite(invokedAt)) throw new HistoryError(`${name} was invoked at ${invokedAt}, which is no time`);
  const { kind }: { readonly kind: string } = outcome;
  if (kind !== "returned" && kind !== "unknown") {
    throw new HistoryError(`${name} has the outcome "${kind}": it is "returned", or "unknown"`);
  }
  if (outcome.kind === "unknown") return;
  if (!Number.isFinite(outcome.returnedAt)) {
    throw new HistoryError(`${name} returned at ${outcome.returnedAt}; if it never returned, its outcome is unknown`);
  }
  if (outcome.returnedAt < invokedAt) {
    throw new HistoryError(`${name} returned at ${outcome.returnedAt}, before it was invoked at ${invokedAt}`);
  }
}

/**
 * Checks that no process makes a call before its previous one has returned. A call with an unknown outcome does not
 * count, because the process gave up waiting for it.
 */
function validateProcesses(operations: readonly Operation<unknown, unknown>[]): void {
  const byCall = [...operations.entries()].toSorted(([, left], [, right]) => left.invokedAt - right.invokedAt);
  const lastReturns = new Map<number | string, { readonly index: number; readonly returnedAt: number }>();
  for (const [index, { processId, invokedAt, outcome }] of byCall) {
    const last = lastReturns.get(processId);
    if (last !== undefined && invokedAt < last.returnedAt) {
      throw new HistoryError(
        `process ${processId} invoked operation ${index} at ${invokedAt}, ` +
          `before operation ${last.index} had returned at ${last.returnedAt}`,
      );
    }
    if (outcome.kind === "returned") lastReturns.set(processId, { index, returnedAt: outcome.returnedAt });
  }
}
