/** The changes to a valid call that it must not ignore: an unknown field, an empty list and an empty prefix. */
import { hasParts } from "./parts.ts";

export type IgnorableKind = "unknownField" | "empty";

/** The objects that may have further fields. Each row lists fields that together identify one kind of object. */
const OPEN_OBJECTS: readonly string[] = [
  // Aspen's own records, which a program passes on as it got them.
  "kind",
  "term index",
  "term vote",
  "voters nodes",
  "logId membership",
  "hardState purged",
  "log termRuns",
  "token payload",
  "lastIncluded digest",
  "storeId state",
  "header rows",
  "index bytes",
  "first last",
  "peerId addresses",
  "announcements proven",
  "expiresAtWallMs",
  "hash",
  "createRevision modRevision",
  "lastApplied revision",
  "sessionId acknowledgedThrough",
  "sequence digest",
  "leases extendedAtMs",
  "leaseId isOwnedByKey",
  "revision content",
  "logTimeMs action",
  "code message",
  // Tables of limits, of which a class reads a part.
  "sessionsMax",
  "historyRevisionsMax",
  "relayedLinksMax",
  // Implementations of an interface.
  "apply save load",
  "read",
  "nodeIdOf peerIdOf",
  "onRoleChanged onFailed",
  "admitEntries admitSnapshot",
  "mayConnect mayUse",
  "onMessage onRequest",
  "localPeerId dial",
];

interface Place {
  /** The name of the call and the path of the value in its arguments. */
  readonly label: string;
  readonly value: unknown;
  /** Whether the value may be left out. Only then can an empty list be mistaken for "no limit". */
  readonly isOptional: boolean;
}

/** Returns the value that replaces the valid one in this place, if any. */
export function ignorableValue({ label, value, isOptional }: Place): readonly [IgnorableKind, unknown] | undefined {
  if (typeof value === "string") return value !== "" && /prefix/i.test(label) ? ["empty", ""] : undefined;
  if (!hasParts(value)) return undefined;
  if (Array.isArray(value)) return isOptional && value.length > 0 ? ["empty", []] : undefined;
  if (OPEN_OBJECTS.some((fields) => fields.split(" ").every((field) => field in value))) return undefined;
  return ["unknownField", { ...value, unknownField: 1 }];
}
