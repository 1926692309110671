/** Entries as the users of a document see them, in a cluster as in a file. */
import type { DocumentChange, DocumentValue } from "@aspenjs/api";
import type { Entry } from "../entries/entry.ts";
import type { SharedDocument } from "./shared-document.ts";

export interface VisibleChanges {
  readonly changes: readonly DocumentChange[];
  /** Everything up to here is among the changes. */
  readonly position: number;
}

export interface ChangesBounds {
  readonly countMax: number;
  readonly byteLengthMax: number;
}

const UNBOUNDED: ChangesBounds = { countMax: Number.POSITIVE_INFINITY, byteLengthMax: Number.POSITIVE_INFINITY };

/** For entries that have a value. Large ones are left out. */
export function visibleValue({ key, author, timeUs, content }: Entry): DocumentValue {
  const head = { kind: "put", key, author, timeUs } as const;
  if (content.kind === "put") return { ...head, byteLength: content.value.byteLength, value: content.value };
  return { ...head, byteLength: content.kind === "blob" ? content.byteLength : 0, value: undefined };
}

/** The durable changes after a position, without those that a newer one of another author hides. */
export function visibleChanges(
  { replica: { set, durablePosition } }: SharedDocument,
  after: number,
  { countMax, byteLengthMax } = UNBOUNDED,
): VisibleChanges {
  const changes: DocumentChange[] = [];
  let position = after;
  let byteLength = 0;
  for (const { position: at, signed } of set.entriesAfter(after)) {
    byteLength += signed.bytes.byteLength;
    if (at > durablePosition || byteLength > byteLengthMax || changes.length >= countMax) break;
    position = at;
    const { entry } = signed;
    const { key, author, timeUs, content } = entry;
    if (content.kind === "revoke") continue;
    if (content.kind === "deletePrefix") changes.push({ kind: "deletePrefix", key, author, timeUs });
    else if (set.deciding(key)?.position !== at) continue;
    else changes.push(content.kind === "delete" ? { kind: "delete", key, author, timeUs } : visibleValue(entry));
  }
  return { changes, position };
}
