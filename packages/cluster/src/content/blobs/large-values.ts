import { BlobExchange, type BlobHold, type BlobStore } from "@aspenjs/blobs";
import type { ContentProviders } from "@aspenjs/discovery";
import type {
  BlobCollection,
  BlobCopy,
  BlobRepairs,
  BlobState,
  BlobVerification,
  MemberBlobVerification,
  StoredBlobStatus,
} from "@aspenjs/kv";
import type { NodeId, NodeRecord, PeerId, Transport, ValueBlob } from "@aspenjs/ports";
import { LARGE_VALUES, notLeaderError, type BlobPage, type ListBlobsRequest } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { ClientAccess } from "../../clients/client-access.ts";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { NodeConfig } from "../../foundation/node-config.ts";
import { limits } from "../../limits.ts";
import type { ContentRequest, MemberValues } from "../../membership/changes/content-ports.ts";
import type { InstanceRoster } from "../../membership/peers/instance-roster.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import { BlobCollector, type CollectedBlobs } from "./blob-collector.ts";
import { BlobKeeper } from "./blob-keeper.ts";
import { BlobReplicas } from "./blob-replicas.ts";
import { BlobScrub } from "./blob-scrub.ts";
import { BlobsUnderWay } from "./blobs-under-way.ts";
import { LargeValueGate, type BlobClientTicket } from "./large-value-gate.ts";
import { LoneValues } from "./lone-values.ts";
import { LostValues } from "./lost-values.ts";
import { ProvidedBlobs } from "./provided-blobs.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";
import { ValueService } from "./value-service.ts";

export interface LargeValuesDeps {
  readonly nodeId: NodeId;
  readonly store: BlobStore;
  readonly space?: SpaceGuard;
  readonly references: ReferencedBlobs;
  readonly state: ConsensusGateway;
  /** The transport, which must not have been started yet. */
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly peers: PeerClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly faults: BackgroundFaults;
  /** Resolves when the blobs of all documents are protected from garbage collection. @throws AspenError */
  readonly protectDocuments: () => Promise<void>;
  readonly config: NodeConfig;
  readonly leader: () => NodeId | undefined;
  readonly roster: Pick<InstanceRoster, "has">;
  readonly isLost: (nodeId: NodeId) => boolean;
  readonly availableBytes: () => Promise<number | undefined>;
  /** Whether a peer that is not a node may read this blob, because it shares a document that references the blob. */
  readonly isShared: (peerId: PeerId, hash: string) => boolean;
  /** The DHT in which nodes announce which blobs they have, if the node uses one. */
  readonly content: ContentProviders | undefined;
}

/**
 * Everything that a node does for large values. They are stored as blobs outside of the replicated state, which holds
 * only references to them.
 */
export class LargeValues implements MemberValues {
  readonly features: readonly string[] = [LARGE_VALUES];
  readonly lost: LostValues;
  readonly collector: BlobCollector;
  readonly #deps: LargeValuesDeps;
  readonly #keeper: BlobKeeper;
  readonly #scrub: BlobScrub;
  readonly #exchange: BlobExchange;
  readonly #underWay: BlobsUnderWay;
  readonly #replicas: BlobReplicas;
  readonly #gate: LargeValueGate;
  readonly #provided: ProvidedBlobs | undefined;
  #service: ValueService | undefined;
  /** The child hashes of the sequence that was last looked up for a client. */
  #lastChildren: { readonly sequence: string; readonly hashes: ReadonlySet<string> } | undefined;

  constructor(deps: LargeValuesDeps) {
    this.#deps = deps;
    const { store, transport, clock, config, directory } = deps;
    this.#scrub = new BlobScrub({
      ...deps,
      onDamaged: (hash, damagedBytes) => this.#keeper.noteDamage(hash, damagedBytes),
    });
    this.#exchange = new BlobExchange({
      store,
      transport,
      clock,
      mayRead: (peerId, hash) => directory.isNode(peerId) || deps.isShared(peerId, hash),
      onDoubt: (hash) => this.#scrub.doubt(hash),
    });
    this.#underWay = new BlobsUnderWay(store, clock, limits.blobUnderWayMs);
    const { blobGraceMs: graceMs } = config;
    const shared = { ...deps, exchange: this.#exchange, underWay: this.#underWay, graceMs };
    const provided = deps.content && new ProvidedBlobs({ ...deps, content: deps.content });
    this.#provided = provided;
    const findProviders = provided && ((hash: string) => provided.find(hash));
    this.#replicas = new BlobReplicas({ ...shared, replicaCount: config.valueReplicas, findProviders });
    this.#gate = new LargeValueGate({
      ...deps,
      replicas: this.#replicas,
      localPeerId: transport.localPeerId,
      mayRead: (hash, ticket) => this.#mayRead(hash, ticket),
    });
    this.lost = new LostValues({ ...shared, replicas: this.#replicas });
    this.collector = new BlobCollector(shared);
    deps.space?.content.onLack(() => this.collector.makeRoom());
    this.#keeper = new BlobKeeper({ ...shared, replicas: this.#replicas, lost: this.lost, collector: this.collector });
  }

  get exchange(): BlobExchange {
    return this.#exchange;
  }

  start(): void {
    this.#keeper.start();
    this.#scrub.start();
    this.#provided?.start();
  }

  async stop(): Promise<void> {
    this.#deps.references.stop();
    await Promise.all([this.#keeper.stop(), this.#scrub.stop(), this.#service?.stop(), this.#provided?.stop()]);
  }

  /** Starts serving the uploads and downloads of clients. */
  serve(transport: Pick<Transport, "handle">, access: ClientAccess): void {
    this.#service = new ValueService({
      ...this.#deps,
      transport,
      access,
      replicas: this.#replicas,
      underWay: this.#underWay,
      gate: this.#gate,
      bytesMax: this.#deps.config.valueBytesMax,
      mayRead: (hash, ticket) => this.#mayReadContent(hash, ticket),
      verify: async (hash, range) => void (await this.#scrub.verify(hash, { range })),
      lost: this.lost,
    });
  }

  /**
   * Protects these blobs from garbage collection on this node until `release`, whether or not they have arrived yet.
   */
  hold(blobs: readonly ValueBlob[]): BlobHold {
    const hold = this.#deps.store.hold();
    for (const { hash, format = "raw" } of blobs) hold.protect({ hash, format });
    return hold;
  }

  /**
   * Returns these blobs, plus those children of the sequences (lists of blobs) among them that this node has.
   * @throws AspenError
   */
  async withChildren(blobs: readonly ValueBlob[]): Promise<readonly ValueBlob[]> {
    const { store } = this.#deps;
    const all = new Map(blobs.map((blob) => [blob.hash, blob]));
    for (const blob of blobs.filter(({ format }) => format === "sequence")) {
      if (!this.isHere(blob)) continue;
      for (const hash of await store.childrenOf(blob.hash)) {
        const status = store.status(hash);
        if (status.kind === "complete" && !all.has(hash)) all.set(hash, { hash, byteLength: status.byteLength });
      }
    }
    return [...all.values()];
  }

  isHere({ hash }: ValueBlob): boolean {
    return this.#deps.store.status(hash).kind === "complete";
  }

  /** Returns the blob with this hash, or `undefined` if this node lacks all or part of it. */
  find(hash: string): ValueBlob | undefined {
    const status = this.#deps.store.status(hash);
    return status.kind === "complete" ? { hash, byteLength: status.byteLength } : undefined;
  }

  /** Fetches the blob from other members to this node. @throws AspenError */
  fetch(blob: ValueBlob): Promise<void> {
    return this.lost.fetch(blob);
  }

  /**
   * Reads the content of the blob, which is first fetched from other members if this node lacks it.
   * @throws AspenError
   */
  async *read(blob: ValueBlob): AsyncGenerator<Uint8Array, void> {
    await this.lost.fetch(blob);
    try {
      yield* this.#deps.store.stream(blob.hash);
    } catch (error) {
      if (!AspenError.isCode(error, "corrupt")) throw error;
      // Verifying marks the damaged parts as missing. The fetch then gets them from another member, or reports the
      // value as lost.
      await this.#scrub.verify(blob.hash, {});
      await this.lost.fetch(blob);
      throw new AspenError("unavailable", `blob ${blob.hash} was damaged on this node, and is repaired`, {
        cause: error,
      });
    }
  }

  /** Runs a write that puts references to these blobs into the state. @throws AspenError */
  write<Result>(blobs: readonly ValueBlob[], ticket: BlobClientTicket, write: () => Promise<Result>): Promise<Result> {
    const { leader, nodeId } = this.#deps;
    // Reject early on a follower, which would replicate the blobs and then be unable to propose the write.
    if (leader() !== nodeId) return Promise.reject(notLeaderError(leader()));
    return this.#gate.write(blobs, ticket, write);
  }

  /**
   * Fetches a blob at the request of another member, and protects it for the write that needs it.
   * @throws AspenError
   */
  async keep(peerId: PeerId, blob: ValueBlob, ticketId: string | undefined): Promise<void> {
    this.#underWay.keep(blob, ticketId);
    await this.#replicas.fetchHere(blob, [peerId]);
    this.#underWay.keep(blob, ticketId);
  }

  fetchAll(request: ContentRequest): Promise<void> {
    return this.#keeper.fetchAll(request);
  }

  findLoneValues(): LoneValues {
    return new LoneValues({ ...this.#deps, exchange: this.#exchange });
  }

  collectHere(isDryRun: boolean): Promise<CollectedBlobs> {
    return this.collector.collect(isDryRun);
  }

  verifyHere(isStarting: boolean): BlobVerification {
    if (isStarting) this.#scrub.verifyNow();
    return this.#scrub.verification;
  }

  get repairs(): BlobRepairs {
    return this.#keeper.repairs;
  }

  /**
   * Deletes this node's replica of a blob, and returns whether there was one.
   * @throws AspenError `conflict` if keys still reference the blob
   */
  async deleteHere(hash: string): Promise<boolean> {
    const { references, store, state } = this.#deps;
    // This node may not have applied the last deletion of a key yet.
    await state.freshen("linearizable");
    await this.#deps.protectDocuments();
    if (!references.release(hash)) throw new AspenError("conflict", `keys name blob ${hash}. Delete them first`);
    this.#underWay.release(hash);
    if (store.status(hash).kind === "absent") return false;
    await store.delete(hash);
    return true;
  }

  #mayRead(hash: string, { id, keyPrefixes }: BlobClientTicket): boolean {
    if (keyPrefixes.length === 0 || this.#underWay.isAddedBy(hash, id)) return true;
    const { references } = this.#deps;
    if (references.isNamedBy(hash, (key) => keyPrefixes.some((prefix) => key.startsWith(prefix)))) return true;
    if (references.isScanned) return false;
    throw new AspenError("unavailable", "this node is still scanning its keys for large values");
  }

  /**
   * Whether the client may read a blob. A client that may read a key with a sequence (a list of blobs) may also read
   * its children.
   */
  async #mayReadContent(hash: string, ticket: BlobClientTicket): Promise<boolean> {
    if (this.#mayRead(hash, ticket)) return true;
    const isVisible = (key: string): boolean => ticket.keyPrefixes.some((prefix) => key.startsWith(prefix));
    for (const sequence of this.#deps.references.sequencesOf(isVisible)) {
      if (this.#lastChildren?.sequence !== sequence) {
        const { byteLength = 0 } = this.#deps.references.find(sequence) ?? {};
        await this.lost.fetch({ hash: sequence, byteLength }, { keyPrefixes: ticket.keyPrefixes });
        this.#lastChildren = { sequence, hashes: new Set(await this.#deps.store.childrenOf(sequence)) };
      }
      if (this.#lastChildren.hashes.has(hash)) return true;
    }
    return false;
  }

  list({ after = "", limit }: ListBlobsRequest, ticket: BlobClientTicket): BlobPage {
    const { store, references } = this.#deps;
    const known = new Map<string, ValueBlob>();
    for (const blob of references.blobs) if (blob.hash > after) known.set(blob.hash, blob);
    // Blobs that no key references are listed only for clients whose ticket covers all keys.
    const stored = ticket.keyPrefixes.length > 0 ? [] : store.list({ limit, ...(after === "" ? {} : { after }) });
    for (const blob of stored) known.set(blob.hash, blob);
    const visible = [...known.values()].filter(({ hash }) => this.#mayRead(hash, ticket));
    const sorted = visible.toSorted((left, right) => (left.hash < right.hash ? -1 : 1));
    const blobs = sorted.slice(0, limit).map(({ hash, byteLength }) => {
      return { hash, byteLength, keyCount: references.keysOf(hash).length, state: store.status(hash).kind };
    });
    return { blobs, isTruncated: sorted.length > limit || stored.length === limit };
  }

  async status(hash: string, ticket: BlobClientTicket): Promise<StoredBlobStatus | undefined> {
    const { references, store } = this.#deps;
    // The error is the same whether or not the blob exists, so that it reveals nothing about the blobs of others.
    if (!(await this.#mayReadContent(hash, ticket))) {
      throw new AspenError("forbidden", `no key that the ticket reaches names blob ${hash}`, { details: { hash } });
    }
    let byteLength = references.find(hash)?.byteLength;
    const copies = await this.#onMembers(async (member): Promise<BlobCopy> => {
      const [status] =
        member === undefined
          ? [store.status(hash)]
          : await this.#exchange.ask(member.peerId, [hash]).catch(ignoreFailure);
      if (status !== undefined && status.kind !== "absent") byteLength ??= status.byteLength;
      const state: BlobState | undefined = status?.kind;
      return { nodeId: member?.nodeId ?? this.#deps.nodeId, state };
    });
    return byteLength === undefined
      ? undefined
      : { hash, byteLength, keyCount: references.keysOf(hash).length, copies };
  }

  async delete(hash: string): Promise<number> {
    const { leader, nodeId, references, peers } = this.#deps;
    // Only the leader may delete a blob, because only it knows the pending writes that are about to reference the blob.
    if (leader() !== nodeId) throw notLeaderError(leader());
    if (references.keysOf(hash).length > 0 || this.#gate.isBeingWritten(hash)) {
      throw new AspenError("conflict", `keys name blob ${hash}. Delete them first`);
    }
    this.#replicas.forget(hash);
    const deleted = await this.#onMembers((member) =>
      member === undefined ? this.deleteHere(hash) : peers.deleteBlob(member, hash).catch(ignoreAbsence),
    );
    return deleted.filter(Boolean).length;
  }

  async collect(isDryRun: boolean): Promise<readonly BlobCollection[]> {
    const { nodeId, peers } = this.#deps;
    const collections = await this.#onMembers(async (member) => {
      if (member === undefined) return [{ nodeId, ...(await this.collectHere(isDryRun)) }];
      const collection = await peers.collectBlobs(member, isDryRun).catch(ignoreFailure);
      return "removedBlobs" in collection ? [{ nodeId: member.nodeId, ...collection }] : [];
    });
    return collections.flat();
  }

  verify(isStarting: boolean): Promise<readonly MemberBlobVerification[]> {
    const { nodeId, peers } = this.#deps;
    return this.#onMembers(async (member) => {
      if (member === undefined) return { nodeId, verification: this.verifyHere(isStarting) };
      const verification = await peers.verifyBlobs(member, isStarting).catch(ignoreFailure);
      return { nodeId: member.nodeId, verification: "isRunning" in verification ? verification : undefined };
    });
  }

  /** Calls `run` for all members in parallel. For this node itself, the argument is `undefined`. */
  #onMembers<Result>(run: (member: NodeRecord | undefined) => Promise<Result>): Promise<Result[]> {
    const { directory, nodeId } = this.#deps;
    return Promise.all(directory.members.map((member) => run(member.nodeId === nodeId ? undefined : member)));
  }
}

/** Ignores the failure to reach a member, because that member removes the blob later, in its own garbage collection. */
function ignoreAbsence(error: unknown): false {
  if (error instanceof AspenError && error.retryable) return false;
  throw error;
}

/** Ignores the failure of a request to a member that is unreachable or does not know the request. */
function ignoreFailure(error: unknown): [] {
  if (error instanceof AspenError) return [];
  throw error;
}
