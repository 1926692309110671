import type { LogStore, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { nextOperation, perform, readWholeLog } from "../log-workload.ts";
import { ModelLog } from "../model-log.ts";
import { OPERATIONS_IN_FLIGHT_MAX, packEntries, type WriterMessage } from "./crash-protocol.ts";

/** How the process that the crash suite kills opens the store and reports its progress. */
export interface CrashWriterOptions {
  /** The seed of the writer's random operations, which also depend on what the store holds at the start. */
  readonly seed: number;
  open(): Promise<
    { readonly kind: "opened"; readonly store: LogStore } | { readonly kind: "fault"; readonly fault: StorageFault }
  >;
  /** Reports a message to the crash suite. It must write synchronously, because a kill loses a buffered message. */
  say(message: WriterMessage): void;
}

/** Opens the store, reports what it holds, and writes until the process is killed. */
export async function runCrashWriter(options: CrashWriterOptions): Promise<void> {
  const say = (message: WriterMessage): void => options.say(message);
  const opened = await options.open();
  if (opened.kind === "fault") return say({ kind: "failed", reason: opened.fault.message });
  const { store } = opened;
  const entries = readWholeLog(store);
  say({ kind: "opened", state: store.state, entries: packEntries(entries) });
  const model = ModelLog.of(store.state, entries);
  const history = new SeededRandom(options.seed);
  const pace = new SeededRandom(options.seed + 1);
  let acknowledgedCount = 0;
  const inFlight: Promise<StorageOutcome>[] = [];
  for (;;) {
    const operation = nextOperation(history, model);
    model.apply(operation);
    inFlight.push(perform(store, operation));
    if (inFlight.length < OPERATIONS_IN_FLIGHT_MAX && pace.below(3) > 0) continue;
    while (inFlight.length > 0 && (inFlight.length >= OPERATIONS_IN_FLIGHT_MAX || pace.below(2) === 0)) {
      const outcome = await inFlight.shift();
      if (outcome?.kind === "fault") return say({ kind: "failed", reason: outcome.fault.message });
      acknowledgedCount += 1;
      say({ kind: "acknowledged", count: acknowledgedCount });
    }
  }
}
