/**
 * Lets a client work beside workers of release 0.3.0. Such a worker stores no level, host name or process id in its key,
 * and does not notice when another client changes that key.
 */
import { AspenError } from "@aspenjs/runtime";
import { jsonOrNothing } from "@aspenjs/store-kit/internal/primitives";

/**
 * The protocol level in a worker's key. It tells other clients that the worker notices when they change that key, which
 * they need in order to cancel a running job (QO1).
 */
export const WORKER_LEVEL = 2;

/**
 * The lifetime of the key that marks a running job as woken. The key must expire, because a worker of release 0.3.0 does
 * not delete it when it ends the job.
 */
export const WAKE_TTL_MS = 7 * 86_400_000;

/**
 * @param workerValue the value of the key of the worker that runs the job with this id
 * @throws AspenError `unsupported` if that worker would not notice a change of its job
 */
export function assertNoticesChanges(workerValue: Uint8Array, id: string): void {
  if ((jsonOrNothing(workerValue) as { level?: number } | undefined)?.level !== undefined) return;
  const message = "a worker of release 0.3.0 runs this job; upgrade it, or wait for the job's end";
  throw new AspenError("unsupported", message, { details: { id } });
}
