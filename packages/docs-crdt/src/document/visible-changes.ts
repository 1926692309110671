/** Converts stored entries into the values and changes that users see, both through a cluster and in a local file. */
import type { DocumentChange, DocumentValue } from "@aspenjs/kv";
import type { Entry } from "../entries/entry.ts";
import type { SharedDocument } from "./shared-document.ts";

export interface VisibleChanges {
  readonly changes: readonly DocumentChange[];
  /** The position up to which entries were examined. The next call continues after it. */
  readonly position: number;
}

export interface ChangesBounds {
  readonly countMax: number;
  readonly byteLengthMax: number;
}

const UNBOUNDED: ChangesBounds = { countMax: Number.POSITIVE_INFINITY, byteLengthMax: Number.POSITIVE_INFINITY };

/** Converts an entry that has a value into a `DocumentValue`. For a large value, it gives only the size. */
export function visibleValue({ key, author, timeUs, content }: Entry): DocumentValue {
  const head = { kind: "put", key, author, timeUs } as const;
  if (content.kind === "put") return { ...head, byteLength: content.value.byteLength, value: content.value };
  return { ...head, byteLength: content.kind === "blob" ? content.byteLength : 0, value: undefined };
}

/** Returns the durable changes after a position, except those that a newer entry of another author overrides. */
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
