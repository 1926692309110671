import type { LogAction, Revision, WriteCommand } from "@aspenjs/kv";
import type { MapInput, MapOutput, Operation } from "@aspenjs/linearizability";
import type { Answer, RecordedCall } from "../../observation/client-events.ts";
import { TURN_PREFIX } from "../../workload/turn-writer.ts";
import type { AppliedHistory } from "../state/applied-history.ts";

type MapOperation = Operation<MapInput, MapOutput>;

interface OrderedCall {
  readonly call: RecordedCall;
  readonly operation: MapOperation;
}

/** The kinds of writes that the linearizability model covers. Leases have a checker of their own. */
const CHECKED_KINDS: ReadonlySet<LogAction["kind"]> = new Set([
  ...(["set", "setMulti", "delete", "deleteMulti", "deleteRange"] as const),
  ...(["compareAndSwap", "compareAndDelete", "transaction"] as const),
]);

/** An operation that changed nothing is ordered half a revision after the change that produced the revision it saw. */
const BEHIND_CHANGE = 1 / 2;

/**
 * Adds to each operation its position in the log, as a hint for the linearizability checker. A search for an order of
 * all calls may take for ever when many calls have no answer, while the order of the log can be checked directly.
 */
export function withLogPositions(
  calls: readonly OrderedCall[],
  history: AppliedHistory,
  inputOf: (command: WriteCommand) => MapInput,
): readonly MapOperation[] {
  const changes = changesOf(history, inputOf);
  const unanswered = new Map<string, OrderedCall[]>();
  const positions = new Map<OrderedCall, number>();
  for (const item of calls.toSorted((left, right) => left.call.startedUs - right.call.startedUs)) {
    const { outcome } = item.call;
    const input = JSON.stringify(item.operation.input);
    if (outcome.kind !== "answered") {
      unanswered.set(input, [...(unanswered.get(input) ?? []), item]);
      continue;
    }
    const { revision } = outcome.answer.result;
    const isChange = changes.get(revision) === input && mayHaveChanged(outcome.answer);
    if (isChange) changes.delete(revision);
    positions.set(item, isChange ? revision : revision + BEHIND_CHANGE);
  }
  for (const [revision, input] of changes) {
    // This change matches no answered call, so it is attributed to the earliest unanswered call with the same input.
    const item = unanswered.get(input)?.shift();
    if (item !== undefined) positions.set(item, revision);
  }
  return calls.map((item) => {
    const position = positions.get(item);
    return position === undefined ? item.operation : { ...item.operation, position };
  });
}

/**
 * Whether the answer allows that this call changed the state. If it does not, its revision stems from another call,
 * possibly an equal write that got no answer.
 */
function mayHaveChanged(answer: Answer): boolean {
  if (answer.kind !== "write") return false;
  const { result } = answer;
  if (result.kind === "delete") return result.deletedCount > 0;
  return result.kind !== "compare" || result.outcome === "ok";
}

/** Returns, for each revision, the write that produced it, as the JSON of the model's input. */
function changesOf(history: AppliedHistory, inputOf: (command: WriteCommand) => MapInput): Map<Revision, string> {
  const changes = new Map<Revision, string>();
  for (let index = 1; index <= history.last; index += 1) {
    for (const { command, revision, revisionBefore } of history.at(index)?.commands ?? []) {
      if (revision === revisionBefore || !isChecked(command.action)) continue;
      // Writes to these keys are left to the checker `TurnOrder`, because they use steps that the model lacks.
      if (history.changesAt(revision).some(({ key }) => key.startsWith(TURN_PREFIX))) continue;
      changes.set(revision, JSON.stringify(inputOf(command.action)));
    }
  }
  return changes;
}

function isChecked(action: LogAction): action is WriteCommand {
  return CHECKED_KINDS.has(action.kind);
}
