/**
 * An operation is one kind of client request. Its definition has everything that client and node share, and no field has
 * a default. The handler is in `@aspenjs/cluster`, which does not compile without it.
 */
import type { ErrorCode, KeyRange } from "@aspenjs/api";
import type { TicketAccess } from "../tickets/client-ticket.ts";
import type { Exchange } from "./exchange.ts";

/** What a ticket with key prefixes has to reach. */
export type KeyScope =
  | { readonly keys: readonly string[]; readonly ranges: readonly KeyRange[] }
  /** The request concerns the whole cluster, or any key. Only a ticket without prefixes may send it. */
  | "allKeys"
  /** Any ticket may send the request, and the handler leaves out what the ticket does not reach. */
  | "filteredByHandler"
  /** The request and its answer describe the nodes, and no key. */
  | "noKeys";

/** The ticket that a request or a stream needs. */
export interface Permission<Request> {
  readonly access: TicketAccess;
  readonly scope: (request: Request) => KeyScope;
}

/** Which node gets a request. Any node that is not the right one answers `not_leader`. */
export interface Routing {
  /** `member`: a node that was removed refuses it. `state`: so does one that no longer applies the log. */
  readonly needs: "nothing" | "member" | "state";
  /** The node that a client asks first. `documentNode` is the one that it last asked about entries of documents. */
  readonly prefers: "leader" | "nearest" | "documentNode";
  /** Errors that are the fault of one node alone, after which the client asks the others. */
  readonly failsOverOn: readonly ErrorCode[];
  /** Where the node's activity counts it. */
  readonly countsAs: "reads" | "writes" | undefined;
}

export const ROUTING = {
  /** Every node answers from its own copy of the state. */
  read: { needs: "state", prefers: "nearest", failsOverOn: ["corrupt", "internal"], countsAs: "reads" },
  write: { needs: "state", prefers: "leader", failsOverOn: [], countsAs: "writes" },
  /** Depends on the state, but is neither a read nor a write of keys. */
  state: { needs: "state", prefers: "leader", failsOverOn: [], countsAs: undefined },
  member: { needs: "member", prefers: "leader", failsOverOn: [], countsAs: undefined },
  /** Also answered by a node that has failed or was removed. */
  anyNode: { needs: "nothing", prefers: "leader", failsOverOn: [], countsAs: undefined },
} as const satisfies Record<string, Routing>;

/** `repeatable`: reads, and writes that a session protects. `once`: repeating the request could change more. */
export type Repeatability = "repeatable" | "once";

export interface Operation<Request extends { readonly kind: string }, Answer, Tag extends number = number>
  extends Exchange<Request, Answer, Tag>, Permission<Request> {
  readonly routing: Routing;
  /** Whether a client may send the request again when it does not know the outcome. */
  readonly retry: Repeatability;
}

/** Infers the types of a definition. The copy has its fields in one order, which keeps access to them fast. */
export function operation<Request extends { readonly kind: string }, Answer, const Tag extends number>(
  definition: Operation<Request, Answer, Tag>,
): Operation<Request, Answer, Tag> {
  const { request, answer, tag, access, scope, routing, retry } = definition;
  return { request, answer, tag, access, scope, routing, retry };
}

export function scopeOfKeys(keys: readonly string[]): KeyScope {
  return { keys, ranges: [] };
}

export function scopeOfPrefixes(prefixes: readonly string[]): KeyScope {
  return { keys: [], ranges: prefixes.map((prefix) => ({ kind: "prefix", prefix })) };
}
