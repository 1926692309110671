/**
 * Computes the checksum of the state exactly after the log entry that marks a comparison.
 *
 * The entry deletes a system key that never exists, so every release can apply it and it changes no key. A node looks
 * only for the entry that the leader has announced: entries that it applies again after a restart cost nothing.
 */
import type { CommandResult, KeyValueStateMachine, LogAction } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { ApplyOutcome, LogEntry, LogIndex, StateMachine } from "@aspenjs/ports";
import { logCommandCells } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { InterceptedMachine } from "./intercepted-machine.ts";

export function markerAction(comparisonId: number): LogAction {
  return { kind: "delete", key: `${SYSTEM_KEY_PREFIX}comparisons/${comparisonId}` };
}

type ComparedState = Pick<KeyValueStateMachine, "checksum" | "appliedState" | "markDamaged">;

export type OnReached = (index: LogIndex, checksum: Promise<string>) => void;

export class ComparisonPoint {
  /**
   * Whether members disagree about the state without a majority, so that this node's state may be wrong. No snapshot of
   * it is sent then.
   */
  isDisputed: () => boolean = () => false;
  readonly #state: ComparedState;
  #expected: { readonly cells: Uint8Array; readonly onReached: OnReached } | undefined;

  constructor(state: ComparedState) {
    this.#state = state;
  }

  /**
   * Calls `onReached` when the entry that marks this comparison is applied. It replaces any comparison that was
   * expected before.
   */
  expect(comparisonId: number, onReached: OnReached): void {
    this.#expected = { cells: logCommandCells({ action: markerAction(comparisonId) }), onReached };
  }

  cancel(): void {
    this.#expected = undefined;
  }

  /**
   * Wraps the state machine for Raft, to take the checksum at the marking entry, and to withhold snapshots of a
   * disputed state.
   */
  observe(machine: StateMachine<CommandResult>): StateMachine<CommandResult> {
    const apply = (entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> =>
      this.#expected === undefined ? machine.apply(entries) : this.#apply(machine, entries);
    return new InterceptedMachine(machine, apply, async () => {
      if (!this.isDisputed()) return machine.openSnapshot();
      throw new AspenError("unavailable", 'the members disagree about the state; see "aspen health --cluster"');
    });
  }

  /**
   * Computes the checksum of the state at this log index. A state machine without `markDamaged` implements an earlier
   * interface, whose checksum may include later entries, so it counts only if none were applied meanwhile.
   */
  async #checksumAt(index: LogIndex): Promise<string> {
    const state = this.#state;
    const checksum = await state.checksum();
    if (state.markDamaged !== undefined || state.appliedState.lastApplied.index === index) return checksum;
    throw new AspenError("unavailable", "more entries were applied while the checksum was computed");
  }

  async #apply(
    machine: StateMachine<CommandResult>,
    entries: readonly LogEntry[],
  ): Promise<ApplyOutcome<CommandResult>> {
    const expected = this.#expected;
    const marker = expected && entries.find((entry) => endsWith(entry, expected.cells));
    if (expected === undefined || marker === undefined) return machine.apply(entries);
    const count = entries.indexOf(marker) + 1;
    const first = await machine.apply(entries.slice(0, count));
    if (first.kind !== "applied") return first;
    if (this.#expected === expected) {
      this.#expected = undefined;
      expected.onReached(marker.index, this.#checksumAt(marker.index));
    }
    if (count === entries.length) return first;
    const rest = await machine.apply(entries.slice(count));
    return rest.kind === "applied" ? { kind: "applied", results: [...first.results, ...rest.results] } : rest;
  }
}

/**
 * Whether the entry holds this encoded command. Only the end is compared, because an entry begins with its log time.
 */
function endsWith({ payload }: LogEntry, cells: Uint8Array): boolean {
  return payload.kind === "command" && Buffer.compare(payload.command.subarray(-cells.byteLength), cells) === 0;
}
