/** The public `SessionTable` and `ChangeHistory` (MU1, MU2). The backends of this package use the classes that they extend. */
import { copyData } from "@aspenjs/codec/internal";
import type { ChangePage, CommandResult, KeyChange, KeyDeadline, Revision } from "@aspenjs/kv";
import type { SessionReference } from "@aspenjs/protocol";
import { anArray, anExactObject, anObject, optional, tagged } from "@aspenjs/runtime/internal";
import { ChangeHistory as UncheckedHistory } from "../history/change-history.ts";
import type { SavedChanges } from "../history/change-row.ts";
import type { SegmentPart } from "../history/change-segment.ts";
import type { HistoryLimits, SessionLimits } from "../limits.ts";
import type { SavedSession } from "../sessions/session-row.ts";
import { SessionTable as UncheckedSessions } from "../sessions/session-table.ts";
import {
  checkAmount,
  checkDeadline,
  checkHistoryLimits,
  checkInteger,
  checkIterable,
  checkKeyValueEntry,
  checkSavedChanges,
  checkSavedSessions,
  checkSessionLimits,
  checkSessionReference,
  checkText,
  misfit,
} from "./arguments.ts";

const previous = optional(checkKeyValueEntry);
const checkChanges = anArray(
  tagged("kind", {
    put: anObject({ entry: checkKeyValueEntry, previous }),
    delete: anObject({ key: checkText, previous }),
  }),
);
const checkTouches = optional(anArray(anExactObject({ key: checkText, deadlineMs: checkDeadline })));
const checkResult = anObject({ kind: checkText });

/** Remembers the results of each client's latest writes, so that a retried write takes effect once. */
export class SessionTable extends UncheckedSessions {
  constructor(saved: Iterable<SavedSession> = [], limits?: SessionLimits) {
    checkIterable(saved, "saved");
    const sessions = [...saved];
    checkSavedSessions(sessions, "saved");
    checkSessionLimits(limits, "limits");
    if (new Set(sessions.map(({ sessionId }) => sessionId)).size < sessions.length) {
      throw misfit("a session is saved twice");
    }
    super(copyData(sessions), limits);
  }

  override expire(logTimeMs: number): void {
    checkInteger(logTimeMs, "logTimeMs");
    super.expire(logTimeMs);
  }

  override open(sessionId: number, logTimeMs: number, writeLevel?: number): void {
    checkInteger(logTimeMs, "logTimeMs");
    if (writeLevel !== undefined) checkInteger(writeLevel, "writeLevel");
    if (this.has(sessionId)) throw misfit(`session ${sessionId} is open already`);
    super.open(sessionId, logTimeMs, writeLevel);
  }

  override has(sessionId: number): boolean {
    checkInteger(sessionId, "sessionId");
    return super.has(sessionId);
  }

  override close(sessionId: number): boolean {
    checkInteger(sessionId, "sessionId");
    return super.close(sessionId);
  }

  override settle(reference: SessionReference, digest: number, logTimeMs: number): CommandResult | undefined {
    checkSessionReference(reference, "reference");
    checkInteger(digest, "digest");
    checkInteger(logTimeMs, "logTimeMs");
    return copyData(super.settle(reference, digest, logTimeMs));
  }

  override remember(reference: SessionReference, digest: number, result: CommandResult): void {
    checkSessionReference(reference, "reference");
    checkInteger(digest, "digest");
    checkResult(result, "result");
    if (!this.has(reference.sessionId)) {
      throw misfit(`session ${reference.sessionId} is not open; call \`settle\` first`);
    }
    super.remember(reference, digest, copyData(result));
  }

  override saved(sessionId: number): SavedSession | undefined {
    checkInteger(sessionId, "sessionId");
    return copyData(super.saved(sessionId));
  }
}

/** Keeps the changes of the newest revisions, from which interrupted watches continue. */
export class ChangeHistory extends UncheckedHistory {
  /** @param lastRevision the revision of the state, which the last of the saved changes must have */
  constructor(saved: readonly SavedChanges[] = [], lastRevision: Revision = 0, limits?: HistoryLimits) {
    checkSavedChanges(saved, "saved");
    checkInteger(lastRevision, "lastRevision");
    checkHistoryLimits(limits, "limits");
    const first = lastRevision - saved.length + 1;
    if (
      (saved.length === 0 && lastRevision > 0) ||
      saved.some(({ revision }, position) => revision !== first + position)
    ) {
      throw misfit(`the saved changes must be consecutive, and end at revision ${lastRevision}`);
    }
    super(saved, lastRevision, limits);
  }

  override expire(logTimeMs: number): void {
    checkInteger(logTimeMs, "logTimeMs");
    super.expire(logTimeMs);
  }

  override record(
    revision: Revision,
    logTimeMs: number,
    changes: readonly KeyChange[],
    touches?: readonly KeyDeadline[],
  ): void {
    checkInteger(revision, "revision");
    checkInteger(logTimeMs, "logTimeMs");
    checkChanges(changes, "changes");
    checkTouches(touches, "touches");
    if (revision !== this.lastRevision + 1) {
      throw misfit(`the next revision is ${this.lastRevision + 1}, not ${revision}`);
    }
    super.record(revision, logTimeMs, changes, touches);
  }

  override changesFrom(revision: Revision, bytesMax: number): ChangePage {
    checkInteger(revision, "revision");
    checkAmount(bytesMax, "bytesMax");
    return copyData(super.changesFrom(revision, bytesMax));
  }

  override at(revision: Revision): SavedChanges {
    checkInteger(revision, "revision");
    if (revision < this.firstRevision || revision > this.lastRevision) {
      throw misfit(`the history has the revisions ${this.firstRevision} to ${this.lastRevision}, and not ${revision}`);
    }
    return super.at(revision);
  }

  /** Returns copies of the encoded changes from this revision on, for a flush. */
  override partsFrom(revision: Revision): readonly SegmentPart[] {
    checkInteger(revision, "revision");
    return copyData(super.partsFrom(revision));
  }
}
