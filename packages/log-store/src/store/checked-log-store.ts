/**
 * The log store as a user gets it. A node's own store is a plain `ChainedLogStore`, whose caller is Aspen's Raft.
 * SPEC.md has its invariants, LC5 and LC6.
 */
import { copyData, copyLogEntry, copyLogId, logChecks } from "@aspenjs/codec/internal";
import type {
  LogId,
  LogIndex,
  LogReadOutcome,
  LogState,
  LogVerifyOutcome,
  LogWriteBatch,
  StorageOutcome,
  StoredMembership,
} from "@aspenjs/ports";
import { AspenError, type TermRun } from "@aspenjs/runtime";
import { anExactObject, anInteger, anObject, aNumber, optional, someBytes } from "@aspenjs/runtime/internal";
import { COMMAND_BYTES_MAX } from "../rows/entry-codec.ts";
import { assertLogWriteBatch, assertPurge, assertReset } from "./batch-validation.ts";
import { ChainedLogStore } from "./chained-log-store.ts";

const { logId: checkLogId, entries: checkEntries } = logChecks();
const checkIndex = anInteger();
const checkSize = aNumber();
const checkCommand = someBytes({ bytesMax: COMMAND_BYTES_MAX });
export const checkHardState = anObject({ term: anInteger(), vote: optional(anInteger({ min: 1 })) });
const checkBatch = anExactObject(
  {
    entries: checkEntries,
    hardState: optional(checkHardState),
    truncateFrom: optional(checkIndex),
    committed: optional(checkIndex),
  },
  ["isAlone", "isBusy"],
);

export class CheckedLogStore extends ChainedLogStore {
  override get state(): LogState {
    return copyData(super.state);
  }

  override async append(given: LogWriteBatch): Promise<StorageOutcome> {
    checkBatch(given, "batch");
    for (const [position, { payload }] of given.entries.entries()) {
      if (payload.kind === "command") checkCommand(payload.command, `batch.entries[${position}].payload.command`);
    }
    const batch = copyBatch(given);
    if (this.isWritable) this.#checkFollows(batch);
    return copyData(await super.append(batch));
  }

  override async purge(through: LogId): Promise<StorageOutcome> {
    checkLogId(through, "through");
    const { state } = this;
    if (this.isWritable && through.index > state.purged.index) {
      assertPurge(state, through, this.#termAt(through.index), demand);
    }
    return copyData(await super.purge(copyLogId(through)));
  }

  override async reset(to: LogId): Promise<StorageOutcome> {
    checkLogId(to, "to");
    if (this.isWritable) assertReset(super.state, to, demand);
    return copyData(await super.reset(copyLogId(to)));
  }

  override read(from: LogIndex, to: LogIndex, bytesMax: number): LogReadOutcome {
    checkIndex(from, "from");
    checkIndex(to, "to");
    checkSize(bytesMax, "bytesMax");
    const { purged, last } = super.state;
    if (!this.isClosed && from > purged.index) {
      demand(from <= to && to <= last.index + 1, `the range from ${from} to ${to} is not within the log`);
    }
    return copyData(super.read(from, to, bytesMax));
  }

  override byteLength(from: LogIndex, to: LogIndex): number {
    checkIndex(from, "from");
    checkIndex(to, "to");
    demand(Math.max(from, to) <= super.state.last.index + 1, `the range from ${from} to ${to} is not within the log`);
    return super.byteLength(from, to);
  }

  override membershipsAfter(index: LogIndex): readonly StoredMembership[] {
    checkIndex(index, "index");
    return copyData(super.membershipsAfter(index));
  }

  override termRuns(): readonly TermRun[] {
    return copyData(super.termRuns());
  }

  override async verify(): Promise<LogVerifyOutcome> {
    return copyData(await super.verify());
  }

  #checkFollows(batch: LogWriteBatch): void {
    assertLogWriteBatch(super.state, batch, demand);
    let termBefore: number | undefined;
    for (const { term, index } of batch.entries) {
      termBefore ??= this.#termAt(index - 1);
      demand(term >= termBefore, `entry ${index} has term ${term}, which is older than that of the entry before it`);
      termBefore = term;
    }
  }

  /** The term of an entry in the log, or of the last purged entry. */
  #termAt(index: LogIndex): number {
    return super.termRuns().findLast(({ firstIndex }) => firstIndex <= index)?.term ?? super.state.purged.term;
  }
}

function copyBatch({ entries, hardState, truncateFrom, committed, isAlone, isBusy }: LogWriteBatch): LogWriteBatch {
  return {
    entries: entries.map(copyLogEntry),
    ...(hardState === undefined ? {} : { hardState: { term: hardState.term, vote: hardState.vote } }),
    ...(truncateFrom === undefined ? {} : { truncateFrom }),
    ...(committed === undefined ? {} : { committed }),
    ...(isAlone === undefined ? {} : { isAlone }),
    ...(isBusy === undefined ? {} : { isBusy }),
  };
}

function demand(condition: boolean, problem: string): void {
  if (condition) return;
  throw new AspenError("invalid_request", `${problem}; \`state\` of the store tells where the log stands`, {
    details: { outcome: "not_applied" },
  });
}
