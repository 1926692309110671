import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitFor } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

export type StopReason =
  | "requested"
  /** The node has stopped taking part in consensus by itself: a disk failed, or an invariant broke. */
  | "failed";

/** A part of a node that is started or stopped with it. */
export interface Service {
  readonly name: string;
  readonly start?: () => Promise<void> | void;
  /** Also called if the service was never started. */
  readonly stop?: (reason: StopReason) => Promise<void> | void;
  /** How much longer than `serviceStopMs` its stop may take. */
  readonly extraStopMs?: number;
}

/** Makes a service of a part that has `start` and `stop`. @param part `undefined` if this node lacks it */
export function serviceOf(
  name: string,
  part: Record<"start" | "stop", () => Promise<void> | void> | undefined,
): Service {
  return { name, start: () => part?.start(), stop: () => part?.stop() };
}

/** Starts the services in order. @throws the first failure; the services have to be stopped then, too */
export async function startServices(services: readonly Service[]): Promise<void> {
  for (const { start } of services) await start?.();
}

/**
 * Stops the services in reverse order, each within `serviceStopMs`. A service that fails or takes too long does not
 * keep the others from stopping.
 * @throws AspenError `internal`, naming every service that did not stop
 */
export async function stopServices(services: readonly Service[], reason: StopReason, clock: Clock): Promise<void> {
  const failures: { readonly name: string; readonly error: unknown }[] = [];
  for (const { name, stop, extraStopMs = 0 } of services.toReversed()) {
    if (stop === undefined) continue;
    try {
      await waitFor(
        Promise.resolve(stop(reason)),
        clock,
        { deadlineMs: limits.serviceStopMs + extraStopMs },
        "not stopped",
      );
    } catch (error) {
      failures.push({ name, error });
    }
  }
  const [first] = failures;
  if (first === undefined) return;
  const reasons = failures.map(({ name, error }) => `${name}: ${String(error)}`).join("; ");
  throw new AspenError("internal", `parts of the node did not stop: ${reasons}`, { cause: first.error });
}

/** Resolves when all promises have settled. @throws the first failure */
export async function settled(promises: readonly Promise<unknown>[]): Promise<void> {
  const outcomes = await Promise.allSettled(promises);
  const failed = outcomes.find((outcome) => outcome.status === "rejected");
  if (failed !== undefined) throw failed.reason as unknown;
}
