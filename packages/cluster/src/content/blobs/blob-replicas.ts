/**
 * Replicates blobs to the members that must store them. Those members are called the homes of the blob.
 *
 * Invariants
 * KZ1  A write of a blob is proposed when the content is durable on as many members as the settings say. By default
 *      these are all voters that can be reached, at most three, and at least a majority of those three.
 * KZ2  Every member computes the same homes of a blob: the voters with the highest rank for its hash. Members that are
 *      lost do not count. Each home fetches what it lacks. An instance without a vote is a home of every blob: it must
 *      be able to take a vote at once, and its rank depends on which voters leave.
 */
import { createHash } from "node:crypto";
import type { BlobExchange, BlobStore, FetchProgress } from "@aspenjs/blobs";
import { noteUsed } from "@aspenjs/blobs/internal";
import {
  isMember,
  type NodeId,
  type NodeRecord,
  type PeerAddress,
  type PeerId,
  type Transport,
  type ValueBlob,
} from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted, waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import { isLackOfSpace } from "../../core/space/space-refusal.ts";
import { limits } from "../../limits.ts";
import type { InstanceRoster } from "../../membership/peers/instance-roster.ts";
import type { BlobsUnderWay } from "./blobs-under-way.ts";

export interface BlobReplicasDeps {
  readonly nodeId: NodeId;
  readonly store: BlobStore;
  readonly space?: SpaceGuard;
  readonly exchange: BlobExchange;
  readonly underWay: BlobsUnderWay;
  readonly directory: Pick<PeerDirectory, "membership" | "members">;
  readonly roster: Pick<InstanceRoster, "has">;
  readonly transport: Pick<Transport, "connectedPeers">;
  readonly peers: Pick<PeerClient, "keepBlob">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A member keeps a blob for this long after the last key has stopped referencing it. */
  readonly graceMs: number;
  /**
   * How many members must store each blob. `undefined` means the reachable voters, at most three, and at least a
   * majority of that number (KZ1).
   */
  readonly replicaCount: number | undefined;
  /** Whether a member has been away for so long that other members take over its blobs. */
  readonly isLost: (nodeId: NodeId) => boolean;
  /** Finds further peers that may have a blob. It is left out if the node has no DHT to ask. */
  readonly findProviders?: ((hash: string) => AsyncIterable<PeerAddress>) | undefined;
  /** Free space for content; `undefined` if the system does not report it. */
  readonly availableBytes: () => Promise<number | undefined>;
}

const REPLICAS_DEFAULT = 3;
const CHILDREN_PER_TURN = 256;

interface Confirmed {
  readonly atMs: number;
  readonly members: string;
}

export class BlobReplicas {
  readonly #deps: BlobReplicasDeps;
  /** The blobs that were recently confirmed to be on enough members, by hash. They need not be replicated again. */
  readonly #confirmed = new Map<string, Confirmed>();

  constructor(deps: BlobReplicasDeps) {
    this.#deps = deps;
  }

  /**
   * Whether this node must store the blob: it is among the voters with the highest rank for the hash, or is an instance
   * without a vote. If there are no more voters than replicas, every member stores every blob (KZ2).
   */
  isHome(hash: string, voters = this.#deps.directory.membership.voters): boolean {
    const { nodeId, directory, roster, replicaCount = REPLICAS_DEFAULT } = this.#deps;
    if (voters.length <= replicaCount) return isMember(directory.membership, nodeId);
    if (!voters.includes(nodeId)) return roster.has(nodeId);
    return this.#ranked(hash, voters).slice(0, replicaCount).includes(nodeId);
  }

  /** A string that changes whenever the assignment of blobs to members may have changed. */
  get homesKey(): string {
    const { voters, learners } = this.#deps.directory.membership;
    return JSON.stringify([voters.filter((voter) => !this.#deps.isLost(voter)), learners]);
  }

  /**
   * Replicates a blob, and resolves when enough members have it and protect it. Only then may its write be proposed
   * (KZ1).
   * @throws AspenError `disk_full`, `unavailable`
   */
  async spread(blob: ValueBlob, ticketId?: string, signal?: AbortSignal): Promise<void> {
    const { nodeId, clock, underWay, directory, replicaCount } = this.#deps;
    underWay.keep(blob, ticketId);
    const { voters } = directory.membership;
    const members = JSON.stringify(voters);
    const before = this.#confirmed.get(blob.hash);
    if (before?.members === members && clock.nowMs() - before.atMs < this.#confirmedMs) return;
    const ranked = this.#ranked(blob.hash, voters);
    const wanted = Math.min(replicaCount ?? REPLICAS_DEFAULT, voters.length);
    const needed = replicaCount === undefined ? Math.floor(wanted / 2) + 1 : wanted;
    // This node fetches the blob first if it lacks it, so that the other members can all fetch it from here.
    await this.fetchHere(blob, [], signal);
    const others = ranked.filter((other) => other !== nodeId);
    const asked = new ReplicaCount(ranked.includes(nodeId) ? 1 : 0, { wanted, needed, clock });
    const askNext = async (): Promise<void> => {
      for (let next = others.shift(); next !== undefined && !asked.isEnough; next = others.shift()) {
        const failure = await this.#keepOn(next, blob, ticketId);
        if (failure === undefined) return asked.add();
        asked.noteFailure(failure);
      }
    };
    const asking = Promise.all(Array.from({ length: Math.max(0, wanted - asked.count) }, askNext));
    await asked.wait(asking, signal);
    // If the voters have changed meanwhile, replicate again: a new voter has fetched only the blobs that keys
    // referenced before, and an old voter may leave.
    if (JSON.stringify(directory.membership.voters) !== members) return this.spread(blob, ticketId, signal);
    this.#forgetOldConfirmations();
    this.#confirmed.set(blob.hash, { atMs: clock.nowMs(), members });
  }

  /** Within this time, no member can have garbage-collected a blob that it has confirmed. */
  get #confirmedMs(): number {
    return Math.min(limits.blobConfirmedMs, this.#deps.graceMs / 2);
  }

  /** Forgets that the blob was confirmed on enough members, because its replicas may be gone. */
  forget(hash: string): void {
    this.#confirmed.delete(hash);
  }

  /** Whether this node has the whole blob and, if it is a sequence (a list of child blobs), all its children. */
  async isHere({ hash, format }: ValueBlob): Promise<boolean> {
    const { store, clock } = this.#deps;
    if (store.status(hash).kind !== "complete") return false;
    if (format === undefined) return true;
    const children = await store.childrenOf(hash).catch(async (error: unknown) => {
      if (!AspenError.isCode(error, "corrupt")) throw error;
      // Verification marks the damaged parts as missing.
      if (store.status(hash).kind === "complete") await store.verify(hash);
      return undefined;
    });
    for (const [position, child] of (children ?? []).entries()) {
      if (store.status(child).kind !== "complete") return false;
      if (position % CHILDREN_PER_TURN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
    }
    return children !== undefined;
  }

  /** Fetches what this node lacks of a blob, first from these members. @throws AspenError `disk_full`, `unavailable` */
  async fetchHere(blob: ValueBlob, first: readonly PeerId[] = [], signal?: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    if (!(await this.isHere(blob))) await this.#fetch(blob, first, signal);
    // A write may rely on this blob from now on, so a collection right after a restart must not remove it (KX3).
    const hashes = [blob.hash, ...(blob.format === undefined ? [] : await store.childrenOf(blob.hash))];
    for (let start = 0; start < hashes.length; start += CHILDREN_PER_TURN) {
      if (start > 0) await new Promise<void>((resolve) => clock.defer(resolve));
      noteUsed(store.catalog, hashes.slice(start, start + CHILDREN_PER_TURN));
    }
    // Flush even if nothing has changed, because a concurrent call may have recorded the blob without syncing yet.
    await store.catalog.flush();
  }

  async #fetch(blob: ValueBlob, first: readonly PeerId[], signal: AbortSignal | undefined): Promise<void> {
    const { exchange, directory, transport, nodeId } = this.#deps;
    await this.assertRoom(blob.byteLength);
    const connected = new Set(transport.connectedPeers);
    const others = directory.members.filter((member) => member.nodeId !== nodeId && connected.has(member.peerId));
    const peerIds = [...new Set([...first, ...others.map(({ peerId }) => peerId)])];
    const { findProviders } = this.#deps;
    if (peerIds.length === 0 && findProviders === undefined) {
      throw new AspenError("unavailable", "no member that may have the blob is connected");
    }
    const providers = peerIds.slice(0, limits.blobProvidersMax).map((peerId) => ({ peerId, addresses: [] }));
    const { hash, format = "raw" } = blob;
    const room = new AbortController();
    const signals = signal === undefined ? [room.signal] : [room.signal, signal];
    using claim = await this.#deps.space?.content.claimReplica(blob);
    let checkedBytes = 0;
    const onProgress = ({ presentBytes }: FetchProgress): void => {
      claim?.advance(presentBytes).catch((error: unknown) => room.abort(error));
      // The size of a directory is learned file by file, so free space is checked repeatedly.
      if (presentBytes - checkedBytes < limits.blobReserveBytes / 4) return;
      checkedBytes = presentBytes;
      this.assertRoom(0).catch((error: unknown) => room.abort(error));
    };
    await exchange.fetch(
      { hash, format },
      {
        providers,
        onProgress,
        ...(findProviders === undefined ? {} : { findProviders: () => findProviders(blob.hash) }),
        signal: AbortSignal.any(signals),
      },
    );
  }

  /**
   * Rejects a blob that would use up the space reserved for the log and the state, without which the node would stop.
   * @throws AspenError `disk_full`
   */
  async assertRoom(byteLength: number): Promise<void> {
    const availableBytes = await this.#deps.availableBytes();
    if (availableBytes === undefined || availableBytes - byteLength >= limits.blobReserveBytes) return;
    throw new AspenError("disk_full", `a node has no room for ${byteLength} bytes. Free disk space, or add a disk`, {
      details: { size: byteLength, available: Math.max(0, availableBytes - limits.blobReserveBytes) },
    });
  }

  async #keepOn(nodeId: NodeId, blob: ValueBlob, ticketId: string | undefined): Promise<AspenError | undefined> {
    const { directory, transport, peers, logger } = this.#deps;
    const member = directory.members.find((record: NodeRecord) => record.nodeId === nodeId);
    if (member === undefined || !transport.connectedPeers.includes(member.peerId)) {
      return new AspenError("unavailable", `node ${nodeId} is not connected`);
    }
    try {
      await peers.keepBlob(member, blob, ticketId);
      return undefined;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("warn", "a member did not store a large value", { member: nodeId, reason: error.message });
      return error;
    }
  }

  /**
   * Sorts the voters by their rank for this hash, highest first (rendezvous hashing). Voters that have been away for
   * long are left out.
   */
  #ranked(hash: string, voters: readonly NodeId[]): NodeId[] {
    const { nodeId, isLost } = this.#deps;
    const present = voters.filter((voter) => voter === nodeId || !isLost(voter));
    const ranks = new Map(present.map((voter) => [voter, rankOf(voter, hash)]));
    return present.toSorted((left, right) => ((ranks.get(left) ?? "") < (ranks.get(right) ?? "") ? 1 : -1));
  }

  #forgetOldConfirmations(): void {
    const nowMs = this.#deps.clock.nowMs();
    for (const [hash, { atMs }] of this.#confirmed) {
      if (nowMs - atMs < this.#confirmedMs) return;
      this.#confirmed.delete(hash);
    }
  }
}

function rankOf(nodeId: NodeId, hash: string): string {
  return createHash("sha256").update(`${nodeId} ${hash}`).digest("hex");
}

interface ReplicaCountOptions {
  readonly wanted: number;
  readonly needed: number;
  readonly clock: Clock;
}

/** Counts the members that have a blob, until there are enough. */
class ReplicaCount {
  count: number;
  readonly #options: ReplicaCountOptions;
  readonly #startMs: number;
  readonly #reached = Promise.withResolvers<void>();
  #failure: AspenError | undefined;

  constructor(count: number, options: ReplicaCountOptions) {
    this.count = count;
    this.#options = options;
    this.#startMs = options.clock.nowMs();
    this.#check();
  }

  get isEnough(): boolean {
    return this.count >= this.#options.wanted;
  }

  add(): void {
    this.count += 1;
    this.#check();
  }

  noteFailure(failure: AspenError): void {
    // A full disk is a more useful error than an absent node.
    if (this.#failure === undefined || isLackOfSpace(failure)) this.#failure = failure;
  }

  /**
   * Waits until the `needed` number of members has the blob. It then waits only a limited time for the `wanted` number,
   * so that one slow member does not delay the write.
   */
  async wait(asking: Promise<unknown>, signal: AbortSignal | undefined): Promise<void> {
    const { clock, wanted, needed } = this.#options;
    await unlessAborted(Promise.race([asking, this.#reached.promise]), signal);
    if (this.count >= needed && this.count < wanted) {
      await waitAtMost(clock, limits.blobPatienceMs + 2 * (clock.nowMs() - this.#startMs), asking, signal);
      throwIfAborted(signal);
    }
    if (this.count >= needed) return;
    if (this.#failure !== undefined && isLackOfSpace(this.#failure)) throw this.#failure;
    throw new AspenError("unavailable", `${this.count} of ${needed} members have stored the value`, {
      cause: this.#failure,
      details: { outcome: "not_applied" },
    });
  }

  #check(): void {
    if (this.count >= this.#options.needed) this.#reached.resolve();
  }
}
