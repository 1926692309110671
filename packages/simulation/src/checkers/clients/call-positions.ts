import type { LogAction, Revision, WriteCommand } from "@aspenjs/api";
import type { MapInput, MapOutput, Operation } from "@aspenjs/linearizability";
import type { Answer, RecordedCall } from "../../observation/client-events.ts";
import { TURN_PREFIX } from "../../workload/turn-writer.ts";
import type { AppliedHistory } from "../state/applied-history.ts";

type MapOperation = Operation<MapInput, MapOutput>;

interface OrderedCall {
  readonly call: RecordedCall;
  readonly operation: MapOperation;
}

/** Leases are checked elsewhere. */
const CHECKED_KINDS: ReadonlySet<LogAction["kind"]> = new Set([
  ...(["set", "setMulti", "delete", "deleteMulti", "deleteRange"] as const),
  ...(["compareAndSwap", "compareAndDelete", "transaction"] as const),
]);

/** An operation that changed nothing is placed just after the change that made its revision. */
const BEHIND_CHANGE = 1 / 2;

/**
 * Adds its log position to each operation. The search for an order of all calls may take forever when many of them have
 * no answer, and the order of the log needs no search.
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
    // Among equal calls, the first one may have come first.
    const item = unanswered.get(input)?.shift();
    if (item !== undefined) positions.set(item, revision);
  }
  return calls.map((item) => {
    const position = positions.get(item);
    return position === undefined ? item.operation : { ...item.operation, position };
  });
}

/** An equal write, without an answer, may have come first. */
function mayHaveChanged(answer: Answer): boolean {
  if (answer.kind !== "write") return false;
  const { result } = answer;
  if (result.kind === "delete") return result.deletedCount > 0;
  return result.kind !== "compare" || result.outcome === "ok";
}

/** What made each revision, as text. */
function changesOf(history: AppliedHistory, inputOf: (command: WriteCommand) => MapInput): Map<Revision, string> {
  const changes = new Map<Revision, string>();
  for (let index = 1; index <= history.last; index += 1) {
    for (const { command, revision, revisionBefore } of history.at(index)?.commands ?? []) {
      if (revision === revisionBefore || !isChecked(command.action)) continue;
      // `TurnOrder` checks the writes to these keys, and the model lacks some of their steps.
      if (history.changesAt(revision).some(({ key }) => key.startsWith(TURN_PREFIX))) continue;
      changes.set(revision, JSON.stringify(inputOf(command.action)));
    }
  }
  return changes;
}

function isChecked(action: LogAction): action is WriteCommand {
  return CHECKED_KINDS.has(action.kind);
}
