/**
 * An operation is one kind of client request. Its definition has everything that client and node share, and no field has
 * a default. The handler is in `@aspenjs/cluster`, which does not compile without it.
 */
import type { KeyRange } from "@aspenjs/kv";
import type { ErrorCode } from "@aspenjs/runtime";
import type { TicketAccess } from "../tickets/client-ticket.ts";
import type { Exchange } from "./exchange.ts";

/** The keys that a request reaches. A ticket that is limited to key prefixes must cover all of them. */
export type KeyScope =
  | { readonly keys: readonly string[]; readonly ranges: readonly KeyRange[] }
  /** The request concerns the whole cluster, or any key. Only a ticket without prefixes may send it. */
  | "allKeys"
  /** Any ticket may send the request, and the handler leaves out what the ticket does not reach. */
  | "filteredByHandler"
  /** The request and its response describe the nodes, and no key. */
  | "noKeys";

/** The access level and the keys that a ticket must have for a request or a stream. */
export interface Permission<Request> {
  readonly access: TicketAccess;
  readonly scope: (request: Request) => KeyScope;
}

/** Which node gets a request. Any node that is not the right one responds with `not_leader`. */
export interface Routing {
  /**
   * What the responding node must be. With `member`, a node that was removed rejects the request. With `state`, a node
   * that no longer applies the log rejects it too.
   */
  readonly needs: "nothing" | "member" | "state";
  /**
   * The node that a client asks first. `documentNode` is the node that the client last asked about entries of
   * documents.
   */
  readonly prefers: "leader" | "nearest" | "documentNode";
  /** Errors that are the fault of one node alone, after which the client asks the others. */
  readonly failsOverOn: readonly ErrorCode[];
  /** Whether the node's activity statistics count the request as a read, a write, or neither. */
  readonly countsAs: "reads" | "writes" | undefined;
}

export const ROUTING = {
  /** Any node can answer a read from its own replica of the state. */
  read: { needs: "state", prefers: "nearest", failsOverOn: ["corrupt", "internal"], countsAs: "reads" },
  write: { needs: "state", prefers: "leader", failsOverOn: [], countsAs: "writes" },
  /** For requests that need the replicated state, but are neither reads nor writes of keys. */
  state: { needs: "state", prefers: "leader", failsOverOn: [], countsAs: undefined },
  member: { needs: "member", prefers: "leader", failsOverOn: [], countsAs: undefined },
  /** For requests that even a node that has failed or was removed responds. */
  anyNode: { needs: "nothing", prefers: "leader", failsOverOn: [], countsAs: undefined },
} as const satisfies Record<string, Routing>;

/**
 * Whether a request may be retried. Reads, and writes that a session deduplicates, are `repeatable`. A request is sent
 * only `once` if repeating it could have a further effect.
 */
export type Repeatability = "repeatable" | "once";

export interface Operation<Request extends { readonly kind: string }, Answer, Tag extends number = number>
  extends Exchange<Request, Answer, Tag>, Permission<Request> {
  readonly routing: Routing;
  /** Whether a client may send the request again when it does not know the outcome. */
  readonly retry: Repeatability;
}

/**
 * Defines an operation and infers its types. It copies the fields in a fixed order, so that all definitions have the
 * same object shape in V8, which keeps access to them fast.
 */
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
