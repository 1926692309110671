import type { AspenError } from "@aspenjs/runtime";
import type { HandlerScope } from "@aspenjs/store-kit/internal/primitives";
import type { Suspension } from "./core/run-core.ts";
import type { Journal } from "./journal.ts";
import type { JournalEntry } from "./records.ts";

/** What the steps and sleeps of a run need of the worker. */
export interface DurableHost {
  readonly id: string;
  readonly attempt: number;
  readonly link: HandlerScope["link"];
  /** The first error that `fail` has thrown. */
  readonly fatalError: unknown;
  /** The first key or prefix that was read through the handler's `tx`, or through that of a `transact` around the caller. */
  readonly firstRead: string | undefined;
  readonly signal: AbortSignal;
  /** Whether the attempt is over, or the handler has called `snooze` or misused a step. */
  readonly isInterrupted: boolean;
  /** An estimate of the cluster's time, which may lag behind it. */
  nowMs(): number;
  /** An upper bound of the cluster's time. Deadlines count from it, so that a slow response cannot shorten a sleep. */
  nowMsMax(): number;
  readJournal(): Promise<Journal>;
  untilOwnershipConfirmed(): Promise<void>;
  report(error: unknown, retried?: { readonly step: string; readonly attempt: number }): void;
  /** Reports that the handler has misused `step` or `sleep`, also if it catches the error (QW14). */
  reportMisuse(error: unknown): void;
  reportOtherPath(error: AspenError): void;
  /**
   * Makes the job a dead letter when its handler ends (QW10). `failed` means that the handler has called `fail`.
   * `refused` means that it has misused a step, as with a result that has no JSON form, and then no further step runs.
   */
  onFatal(error: unknown, kind: "failed" | "refused"): void;
  /** Is called when code of the handler is left in a call that will never end. */
  onLeftWaiting(): void;
  onStepEnded(name: string, entry: JournalEntry): void;
  /** Is called when the handler has reacted to every call that has settled, or has begun to await a result. */
  onQuiet?(): void;
  onSuspended(suspension: Suspension): void;
  /**
   * Is called when a suspended handler continues because something other than a sleep has ended. The host must then
   * call `resume` or `drop`.
   */
  onSelfWoken(): void;
  /** Is called when the handler awaits a sleep that will never end, because the run is interrupted. */
  onStranded(): void;
}
