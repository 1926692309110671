import {
  AspenError,
  documentScopeKey,
  unreachable,
  type DocumentSettings,
  type KeyRange,
  type WatchFilter,
} from "@aspenjs/api";
import { allows, type ClientRequest, type ClientTicket, type DocumentRequest } from "@aspenjs/protocol";
import { endOfPrefix } from "./visible-keys.ts";
import { reachOfWrite } from "./write-scope.ts";

/** The keys that a request reads or changes. */
interface Reach {
  readonly keys?: readonly string[];
  readonly ranges?: readonly KeyRange[];
  /** The request concerns the whole cluster, or any key. */
  readonly isEverywhere?: boolean;
}

const NOWHERE: Reach = {};

/** @param keyPrefixes of the client's ticket; none: all keys @throws AspenError `forbidden` */
export function assertInScope(keyPrefixes: readonly string[], request: ClientRequest): void {
  if (keyPrefixes.length > 0) assertReach(keyPrefixes, reachOf(request));
}

export function assertWatchInScope(keyPrefixes: readonly string[], filter: WatchFilter): void {
  assertReach(keyPrefixes, filter.kind === "key" ? { keys: [filter.key] } : { ranges: [filter] });
}

/**
 * The prefixes of the keys whose log entries a client gets: those it asks for, or else all of its ticket. None: all
 * keys.
 * @throws AspenError `forbidden`
 */
export function logScope(keyPrefixes: readonly string[], asked: readonly string[]): readonly string[] {
  if (asked.length === 0) return keyPrefixes;
  assertReach(keyPrefixes, reachOfPrefixes(asked));
  return asked;
}

export function isTransferred({ exportedPrefixes, imported }: DocumentSettings): boolean {
  return exportedPrefixes.length > 0 || imported !== undefined;
}

/** @throws AspenError `forbidden` unless the ticket may set up, change and end exports and imports */
export function assertMayTransfer({ access, keyPrefixes }: ClientTicket): void {
  if (allows(access, "admin") && keyPrefixes.length === 0) return;
  throw new AspenError("forbidden", "to export or import keys, this needs a ticket with admin access to all keys");
}

/**
 * The key K of a document that is exported or imported is also the key K of the cluster, so the ticket has to reach both.
 * @throws AspenError `forbidden`
 */
export function assertInTransferScope(ticket: ClientTicket, request: DocumentRequest, row: DocumentSettings): void {
  if (!isTransferred(row)) return;
  if (request.kind === "removeDocument") return assertMayTransfer(ticket);
  const chosen = row.imported?.prefixes ?? row.exportedPrefixes;
  const copied = chosen.length === 0 ? [""] : chosen;
  const read = (prefix: string) =>
    copied.flatMap((other) => (prefix.startsWith(other) ? [prefix] : other.startsWith(prefix) ? [other] : []));
  const reason = "this document is exported or imported, and the ticket does not reach the same keys of the cluster";
  assertReach(ticket.keyPrefixes, reachOfPrefixes(copiedPrefixesOf(request, read)), reason);
}

/** A write counts outside of the copied prefixes too: other clusters may import all keys of the document. */
function copiedPrefixesOf(request: DocumentRequest, read: (prefix: string) => readonly string[]): readonly string[] {
  switch (request.kind) {
    case "readDocument":
      return read(request.key).filter((prefix) => prefix === request.key);
    case "scanDocument":
      return read(request.prefix);
    case "followDocument":
    case "revokeDocumentTicket":
      return read("");
    case "writeDocument":
      return request.changes.map(({ key }) => key);
    case "shareDocument":
      return request.grants.flatMap(({ access, prefix }) => (access === "read" ? read(prefix) : [prefix]));
    // These neither show nor change an entry, or need a ticket for all keys.
    case "listDocuments":
    case "listHeldBack":
    case "createDocument":
    case "changeDocument":
    case "removeDocument":
    case "synchronizeDocument":
    case "keyOrigin":
      return [];
    default:
      return unreachable(request);
  }
}

function assertReach(
  keyPrefixes: readonly string[],
  { keys = [], ranges = [], isEverywhere = false }: Reach,
  reason = isEverywhere ? "this needs a ticket without key prefixes" : "the ticket does not reach these keys",
): void {
  if (keyPrefixes.length === 0) return;
  const isKeyAllowed = (key: string) => keyPrefixes.some((prefix) => key.startsWith(prefix));
  const isRangeAllowed = (range: KeyRange) => keyPrefixes.some((prefix) => isRangeWithin(range, prefix));
  if (!isEverywhere && keys.every(isKeyAllowed) && ranges.every(isRangeAllowed)) return;
  throw new AspenError("forbidden", reason);
}

function reachOf(request: ClientRequest): Reach {
  switch (request.kind) {
    case "get":
    case "getWitnessed":
      return { keys: [request.key] };
    case "getMulti":
      return { keys: request.keys };
    case "scan":
      return { ranges: [request.range] };
    case "write":
      return reachOfWrite(request.command);
    // Leases are named by numbers: see `leases/lease-access.ts`.
    case "listLeases":
      return { isEverywhere: true };
    // A client can only grant access to keys that it can reach itself.
    case "issueTicket":
      return request.keyPrefixes.length === 0 ? { isEverywhere: true } : reachOfPrefixes(request.keyPrefixes);
    case "joinTicket":
    // The id of a ticket does not tell for which keys it is.
    case "revokeTicket":
    case "rotateSecret":
    // These change the nodes, which hold all keys.
    case "init":
    case "addLearner":
    case "promoteLearner":
    case "changeMembership":
    case "removeNode":
    case "transferLeadership":
    case "triggerSnapshot":
    case "deleteBlob":
    case "collectBlobs":
    case "verifyBlobs":
      return { isEverywhere: true };
    // Their handlers leave out what the ticket does not reach: keys, leases, sessions and blobs.
    case "query":
    case "getLease":
    case "keepLeaseAlive":
    case "openSession":
    case "closeSession":
    case "listBlobs":
    case "blobStatus":
    case "checkStateDetails":
    // These describe the nodes, and no key.
    case "hello":
    case "exchangeFeatures":
    case "getTerm":
    case "getLeader":
    case "currentState":
    case "getMetrics":
    case "observe":
    case "listNodes":
    case "activity":
    case "checkState":
      return NOWHERE;
    default:
      return reachInDocuments(request);
  }
}

/** A new kind of request does not compile until it has a case here or in `reachOf`. */
function reachInDocuments(request: DocumentRequest): Reach {
  switch (request.kind) {
    case "readDocument":
      return { keys: [documentScopeKey(request.name, request.key)] };
    case "scanDocument":
      return reachOfPrefixes([documentScopeKey(request.name, request.prefix)]);
    case "writeDocument":
      return reachOfPrefixes(request.changes.map(({ key }) => documentScopeKey(request.name, key)));
    case "shareDocument":
      return reachOfPrefixes(request.grants.map(({ prefix }) => documentScopeKey(request.name, prefix)));
    case "createDocument":
      // Exports and imports reach other keys of the cluster.
      return Object.keys(request.settings).length > 0 ? { isEverywhere: true } : reachOfDocument(request.name);
    case "changeDocument":
      return { isEverywhere: true };
    case "removeDocument":
    case "revokeDocumentTicket":
    case "followDocument":
    case "synchronizeDocument":
      return reachOfDocument(request.name);
    case "keyOrigin":
      return { keys: [request.key] };
    // The answer leaves out the documents that the ticket does not reach.
    case "listDocuments":
    case "listHeldBack":
      return NOWHERE;
    default:
      return unreachable(request);
  }
}

function reachOfDocument(name: string): Reach {
  return reachOfPrefixes([documentScopeKey(name)]);
}

function reachOfPrefixes(keyPrefixes: readonly string[]): Reach {
  return { ranges: keyPrefixes.map((prefix) => ({ kind: "prefix", prefix })) };
}

/**
 * A range is within a prefix when both of its bounds are, since every key between two keys with the prefix has it too.
 * Its end is excluded, so it may also be the first text after all keys with the prefix.
 */
function isRangeWithin(range: KeyRange, prefix: string): boolean {
  if (range.kind === "prefix") return range.prefix.startsWith(prefix);
  const { start, end } = range;
  return start.startsWith(prefix) && (end.startsWith(prefix) || end === endOfPrefix(prefix));
}
