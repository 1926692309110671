import {
  AspenError,
  documentScopeKey,
  unreachable,
  type KeyRange,
  type TransactionCommand,
  type WatchFilter,
  type WriteCommand,
} from "@aspenjs/api";
import type { ClientRequest } from "@aspenjs/protocol";
import { endOfPrefix } from "./visible-keys.ts";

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

function assertReach(keyPrefixes: readonly string[], { keys = [], ranges = [], isEverywhere = false }: Reach): void {
  if (keyPrefixes.length === 0) return;
  const isKeyAllowed = (key: string) => keyPrefixes.some((prefix) => key.startsWith(prefix));
  const isRangeAllowed = (range: KeyRange) => keyPrefixes.some((prefix) => isRangeWithin(range, prefix));
  if (!isEverywhere && keys.every(isKeyAllowed) && ranges.every(isRangeAllowed)) return;
  const reason = isEverywhere ? "this needs a ticket without key prefixes" : "the ticket does not reach these keys";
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
    case "followDocument":
    case "synchronizeDocument":
      return reachOfDocument(request.name);
    case "keyOrigin":
      return { keys: [request.key] };
    default:
      return NOWHERE;
  }
}

function reachOfDocument(name: string): Reach {
  return reachOfPrefixes([documentScopeKey(name)]);
}

function reachOfPrefixes(keyPrefixes: readonly string[]): Reach {
  return { ranges: keyPrefixes.map((prefix) => ({ kind: "prefix", prefix })) };
}

function reachOfWrite(command: WriteCommand): Reach {
  switch (command.kind) {
    case "setMulti":
      return { keys: command.pairs.map((pair) => pair.key) };
    case "deleteMulti":
      return { keys: command.keys };
    case "deleteRange":
      return { ranges: [command.range] };
    case "transaction":
      return reachOfTransaction(command);
    case "leaseGrant":
    case "leaseRevoke":
      return NOWHERE;
    case "set":
    case "delete":
    case "compareAndSwap":
    case "compareAndDelete":
      return { keys: [command.key] };
    default:
      return unreachable(command);
  }
}

function reachOfTransaction({ compares, success, failure }: TransactionCommand): Reach {
  const operations = [...success, ...failure];
  return {
    keys: [...compares, ...operations].flatMap((item) => ("key" in item ? [item.key] : [])),
    ranges: operations.flatMap((operation) => ("range" in operation ? [operation.range] : [])),
  };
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
