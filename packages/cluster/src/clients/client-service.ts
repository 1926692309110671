import {
  AspenError,
  isMember,
  type Clock,
  type IncomingRequest,
  type Logger,
  type NodeId,
  type NodeObservation,
  type PeerId,
  type RegisteredNode,
  type StateCheck,
  type StateDetails,
  type Transport,
  type WatchFilter,
} from "@aspenjs/api";
import { DecodeError } from "@aspenjs/codec";
import type { NodeIdentity } from "@aspenjs/data-directory";
import {
  decodeClientCall,
  encodeClientAnswer,
  LARGE_VALUES,
  PROTOCOL_IDS,
  removedNodeError,
  WITNESSED_READS,
  type ClientCall,
  type AnswerOf,
  type ClientRequest,
  type DocumentRequest,
  type FeaturesAnswer,
  type HelloAnswer,
  type RevokeTicketRequest,
  type TicketAccess,
} from "@aspenjs/protocol";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import type { BlobRequest, LargeValues } from "../blobs/large-values.ts";
import { assertWithoutBlobs } from "../blobs/old-clients.ts";
import type { BackgroundFaults } from "../background-faults.ts";
import type { StateComparison } from "../comparison/state-comparison.ts";
import type { DocumentService } from "../documents/document-service.ts";
import type { ActivityRecorder } from "../observation/activity-recorder.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import type { SecretRotator } from "../secrets/secret-rotator.ts";
import { assertInScope, assertWatchInScope, logScope } from "../tickets/key-scope.ts";
import type { RevokedTickets } from "../tickets/revoked-tickets.ts";
import type { ShownTicket, TicketChecker } from "../tickets/ticket-checker.ts";
import type { TicketIssuer } from "../tickets/ticket-issuer.ts";
import { recordIssuers } from "../tickets/ticket-lineage.ts";
import type { RequestRouter, RoutedRequest } from "./request-router.ts";

export interface ClientServiceDeps {
  readonly transport: Pick<Transport, "handle">;
  readonly router: RequestRouter;
  readonly state: ReplicatedState;
  /** Without it the node stores no large values. */
  readonly largeValues: LargeValues | undefined;
  /** Without it the node has no documents. */
  readonly documents: DocumentService | undefined;
  readonly inlineValueBytesMax: number;
  readonly tickets: TicketChecker;
  readonly issuer: TicketIssuer;
  readonly revoked: RevokedTickets;
  readonly rotator: SecretRotator;
  readonly directory: PeerDirectory;
  readonly identity: NodeIdentity;
  readonly clock: Pick<Clock, "nowMs">;
  readonly logger: Logger;
  readonly leader: () => NodeId | undefined;
  readonly observe: () => Promise<NodeObservation>;
  readonly listNodes: () => readonly RegisteredNode[];
  readonly activity: ActivityRecorder;
  readonly checkState: () => StateCheck;
  readonly comparison?: Pick<StateComparison, "details"> | undefined;
  readonly faults?: Pick<BackgroundFaults, "failing"> | undefined;
  readonly space?: { describe(): StateDetails["space"] } | undefined;
  /** Throws if this node cannot follow the log any more: what it has is out of date, and stays so. */
  readonly assertApplying: () => void;
  /** The leader has said so, and this node may not have the entry that removed it. */
  readonly isRemoved: () => boolean;
  /** The client has shown a valid ticket. */
  readonly onGreeted: (peerId: PeerId) => void;
}

/** Requests that this service answers itself. */
type OwnRequestKind =
  | BlobRequest["kind"]
  | DocumentRequest["kind"]
  | "activity"
  | "checkState"
  | "checkStateDetails"
  | "exchangeFeatures"
  | "issueTicket"
  | "joinTicket"
  | "listNodes"
  | "observe"
  | "revokeTicket"
  | "rotateSecret";

const ACCESS_NEEDED: Readonly<Record<RoutedRequest["kind"] | OwnRequestKind, TicketAccess>> = {
  write: "write",
  openSession: "write",
  closeSession: "write",
  get: "read",
  getWitnessed: "read",
  getTerm: "read",
  getMulti: "read",
  scan: "read",
  keepLeaseAlive: "write",
  getLease: "read",
  listLeases: "read",
  query: "read",
  init: "admin",
  addLearner: "admin",
  promoteLearner: "admin",
  changeMembership: "admin",
  removeNode: "admin",
  transferLeadership: "admin",
  currentState: "read",
  getMetrics: "read",
  triggerSnapshot: "admin",
  getLeader: "read",
  issueTicket: "admin",
  joinTicket: "admin",
  revokeTicket: "admin",
  observe: "read",
  listNodes: "read",
  activity: "read",
  checkState: "read",
  checkStateDetails: "read",
  rotateSecret: "admin",
  exchangeFeatures: "read",
  listBlobs: "read",
  blobStatus: "read",
  deleteBlob: "admin",
  collectBlobs: "admin",
  verifyBlobs: "admin",
  listDocuments: "read",
  listHeldBack: "read",
  createDocument: "write",
  changeDocument: "admin",
  removeDocument: "write",
  shareDocument: "admin",
  revokeDocumentTicket: "admin",
  readDocument: "read",
  scanDocument: "read",
  writeDocument: "write",
  followDocument: "read",
  synchronizeDocument: "read",
  keyOrigin: "read",
};

/** Requests that read or change the replicated state. */
const ABOUT_STATE: ReadonlySet<RoutedRequest["kind"]> = new Set([
  ...(["write", "openSession", "closeSession", "keepLeaseAlive"] as const),
  ...(["get", "getWitnessed", "getMulti", "scan", "getLease", "listLeases", "query"] as const),
]);

/**
 * Serves clients over `/aspen/client/1`. The first request of a connection is a hello with a ticket; every later one is
 * checked against that ticket.
 */
export class ClientService {
  readonly #deps: ClientServiceDeps;

  constructor(deps: ClientServiceDeps) {
    this.#deps = deps;
    deps.transport.handle(PROTOCOL_IDS.client, { onRequest: (request) => this.#answer(request) });
  }

  /** @throws AspenError if this client may not watch, or not these keys */
  authorizeWatch(peerId: PeerId, filter?: WatchFilter): void {
    this.#assertServing();
    const { keyPrefixes } = this.#deps.tickets.ticketWith("read", peerId);
    if (filter !== undefined) assertWatchInScope(keyPrefixes, filter);
  }

  /**
   * @returns the prefixes of the keys whose log entries the client gets; none: all keys
   * @throws AspenError if this client may not read the log, or asks for other keys than those of its ticket
   */
  authorizeLog(peerId: PeerId, keyPrefixes: readonly string[]): readonly string[] {
    this.#assertServing();
    return logScope(this.#deps.tickets.ticketWith("read", peerId).keyPrefixes, keyPrefixes);
  }

  /** @throws AspenError if this client may not move content */
  authorizeValues(peerId: PeerId, access: "read" | "write"): ShownTicket {
    this.#assertServing();
    return this.#deps.tickets.ticketWith(access, peerId);
  }

  /** @throws AspenError if this client may not have a backup, which holds all keys */
  authorizeBackup(peerId: PeerId): void {
    this.#assertServing();
    const { keyPrefixes } = this.#deps.tickets.ticketWith("admin", peerId);
    if (keyPrefixes.length === 0) return;
    throw new AspenError("forbidden", "a backup holds all keys, and this ticket is for some; use one without prefixes");
  }

  knowsLargeValues(peerId: PeerId): boolean {
    return this.#deps.tickets.ticketWith("read", peerId).knowsLargeValues === true;
  }

  /** Writes and reads of one key are nearly all requests, and go to the router at once. Throws, or rejects. */
  #answer(incoming: IncomingRequest): Promise<Uint8Array> {
    const call = decodeOrRefuse(incoming.body);
    const { request } = call;
    const { kind } = request;
    const isCommon = kind === "write" || kind === "get" || kind === "getWitnessed" || kind === "getTerm";
    if (!isCommon) return this.#answerAny(incoming, call);
    return this.#route(request, incoming, call.deadlineMs, this.#authorize(incoming.peerId, request));
  }

  async #answerAny(incoming: IncomingRequest, { request, deadlineMs }: ClientCall): Promise<Uint8Array> {
    const { peerId } = incoming;
    if (request.kind === "hello") return encodeClientAnswer("hello", this.#greet(peerId, request.ticket));
    const ticket = this.#authorize(peerId, request);
    const { issuer, observe, listNodes, activity, checkState, rotator } = this.#deps;
    switch (request.kind) {
      case "issueTicket":
        await recordIssuers(this.#deps.state, ticket.id);
        return encodeClientAnswer("issueTicket", issuer.issueClientTicket(request, ticket));
      case "joinTicket":
        return encodeClientAnswer("joinTicket", issuer.issueJoinTicket(ticket));
      case "observe":
        return encodeClientAnswer("observe", await observe());
      case "listNodes":
        return encodeClientAnswer("listNodes", listNodes());
      case "activity":
        return encodeClientAnswer("activity", activity.describe());
      case "checkState":
        return encodeClientAnswer("checkState", checkState());
      case "checkStateDetails":
        return encodeClientAnswer("checkStateDetails", this.#stateDetails(ticket));
      case "exchangeFeatures":
        return encodeClientAnswer("exchangeFeatures", this.#exchangeFeatures(peerId, request.features));
      case "listBlobs":
      case "blobStatus":
      case "deleteBlob":
      case "collectBlobs":
      case "verifyBlobs":
        return encodeClientAnswer(request.kind, (await this.#answerAboutBlobs(request, ticket)) as never);
      case "listDocuments":
      case "listHeldBack":
      case "createDocument":
      case "changeDocument":
      case "removeDocument":
      case "shareDocument":
      case "revokeDocumentTicket":
      case "readDocument":
      case "scanDocument":
      case "writeDocument":
      case "followDocument":
      case "synchronizeDocument":
      case "keyOrigin":
        return encodeClientAnswer(request.kind, (await this.#answerAboutDocuments(request, ticket, incoming)) as never);
      case "revokeTicket":
        return encodeClientAnswer("revokeTicket", await this.#revoke(request, ticket));
      case "rotateSecret":
        return encodeClientAnswer("rotateSecret", await rotator.serve(request, ticket.secretName));
      default:
        return this.#route(request, incoming, deadlineMs, ticket);
    }
  }

  /** Throws, or rejects. */
  #route(
    request: RoutedRequest,
    incoming: IncomingRequest,
    deadlineMs: number,
    ticket: ShownTicket,
  ): Promise<Uint8Array> {
    if (ABOUT_STATE.has(request.kind)) this.#assertServing();
    else if (request.kind !== "getMetrics") this.#assertMember();
    const { activity, router, clock } = this.#deps;
    const startMs = clock.nowMs();
    const answered = router.route(request, { incoming, deadlineMs, ticket, keyPrefixes: ticket.keyPrefixes });
    return answered.then((answer) => {
      if (ticket.knowsLargeValues !== true) assertWithoutBlobs(answer);
      activity.noteAnswer(request.kind, clock.nowMs() - startMs);
      return encodeClientAnswer(request.kind, answer as never);
    });
  }

  #greet(peerId: PeerId, ticketBytes: Uint8Array): HelloAnswer {
    const { identity, directory, tickets, leader, onGreeted } = this.#deps;
    const ticket = tickets.verify(peerId, ticketBytes);
    this.#assertMember();
    tickets.remember(peerId, ticket);
    onGreeted(peerId);
    return {
      clusterId: identity.clusterId,
      nodeId: identity.nodeId,
      leader: leader(),
      nodes: directory.members,
    };
  }

  #stateDetails({ keyPrefixes }: ShownTicket): StateDetails & { readonly nodeId: NodeId } {
    const { identity, comparison, largeValues, space, faults } = this.#deps;
    const hashes = largeValues?.lost.hashes ?? [];
    const lostKeys = largeValues?.lost.keysOf(hashes, keyPrefixes) ?? [];
    const compared = comparison?.details ?? {
      matchedComparisons: 0,
      failedComparisons: 0,
      stateRepairs: 0,
      disputedWith: [],
    };
    const failingTasks = (faults?.failing ?? []).map((fault) =>
      keyPrefixes.length === 0 ? fault : { ...fault, reason: "" },
    );
    const found = { lostValues: hashes.length, lostKeys, ...(failingTasks.length === 0 ? {} : { failingTasks }) };
    return { nodeId: identity.nodeId, ...compared, ...found, space: space?.describe() };
  }

  #exchangeFeatures(peerId: PeerId, features: readonly string[]): FeaturesAnswer {
    const { tickets, largeValues, inlineValueBytesMax } = this.#deps;
    if (features.includes(LARGE_VALUES)) tickets.noteLargeValues(peerId);
    return { features: [...(largeValues?.features ?? []), WITNESSED_READS], inlineValueBytesMax };
  }

  async #answerAboutBlobs(request: BlobRequest, ticket: ShownTicket): ReturnType<LargeValues["answer"]> {
    this.#assertServing();
    const { largeValues } = this.#deps;
    if (largeValues === undefined) throw new AspenError("unsupported", "this node stores no blobs");
    return largeValues.answer(request, ticket);
  }

  async #answerAboutDocuments(
    request: DocumentRequest,
    ticket: ShownTicket,
    { signal }: Pick<IncomingRequest, "signal">,
  ): Promise<AnswerOf<DocumentRequest>> {
    this.#assertMember();
    const { documents } = this.#deps;
    if (documents === undefined) throw new AspenError("unsupported", "this node has no documents");
    return documents.answer(request, ticket, signal);
  }

  #authorize(peerId: PeerId, request: Exclude<ClientRequest, { readonly kind: "hello" }>): ShownTicket {
    const ticket = this.#deps.tickets.ticketWith(ACCESS_NEEDED[request.kind], peerId);
    assertInScope(ticket.keyPrefixes, request);
    return ticket;
  }

  async #revoke({ ticketId, expiresAtMs }: RevokeTicketRequest, caller: ShownTicket): Promise<number> {
    const { revoked, tickets, documents, logger } = this.#deps;
    const count = await revoked.revoke({ ticketId, expiresAtMs }, caller.id);
    logger.log("info", "a ticket was revoked", { ticketId });
    tickets.disconnectInvalid();
    await documents?.applyRevocations();
    return count;
  }

  /** For everything that is answered from the replicated state. */
  #assertServing(): void {
    this.#assertMember();
    this.#deps.assertApplying();
  }

  /** A node that was removed no longer learns what changes: its clients have to go to a member. */
  #assertMember(): void {
    const { directory, identity, isRemoved } = this.#deps;
    const { membership } = directory;
    const isServing = membership.voters.length === 0 || isMember(membership, identity.nodeId);
    if (!isServing || isRemoved()) throw removedNodeError();
  }
}

function decodeOrRefuse(body: Uint8Array): ClientCall {
  try {
    // The body belongs to this request, and a write copies its values into the command for the log.
    return decodeClientCall(body, true);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AspenError("invalid_request", `not a request of this protocol: ${error.message}`, { cause: error });
  }
}
