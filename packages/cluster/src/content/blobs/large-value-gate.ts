/**
 * Decides whether a command may put references to blobs into the replicated state.
 *
 * Invariants
 * KQ1  No reference is proposed before the replicated state records that every member has a blob store. Members that
 *      have confirmed once need not be up later, and neither do instances on the roster. Garbage collection skips its
 *      scan of the keys while that record is missing, so it must be written even for a single member.
 * KQ2  A client with key prefixes can only name blobs that it has added, or that its keys name.
 */
import type { NodeRecord, ValueBlob } from "@aspenjs/ports";
import {
  decodeLargeValueMembers,
  encodeLargeValueMembers,
  LARGE_VALUE_MEMBERS_KEY,
  LARGE_VALUES,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../core/replication/system-value.ts";
import type { InstanceRoster } from "../../membership/peers/instance-roster.ts";
import type { BlobReplicas } from "./blob-replicas.ts";

/** The parts of a client's ticket that decide which blobs the client may use. */
export interface BlobClientTicket {
  readonly id: string;
  readonly keyPrefixes: readonly string[];
}

export interface LargeValueGateDeps {
  readonly state: ConsensusGateway;
  readonly replicas: Pick<BlobReplicas, "spread">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly roster: Pick<InstanceRoster, "has">;
  readonly localPeerId: string;
  readonly peers: Pick<PeerClient, "listFeatures">;
  readonly mayRead: (hash: string, ticket: BlobClientTicket) => boolean;
}

export class LargeValueGate {
  readonly #deps: LargeValueGateDeps;
  readonly #members: SystemValue<readonly string[]>;
  /** For each blob hash, the number of writes that reference it, were admitted, and have no result yet. */
  readonly #admitted = new Map<string, number>();
  /** The peer ids of the members that are known to have a blob store. */
  readonly #confirmed = new Set<string>();
  #confirming: Promise<void> | undefined;

  constructor(deps: LargeValueGateDeps) {
    this.#deps = deps;
    this.#members = new SystemValue(deps.state, {
      key: LARGE_VALUE_MEMBERS_KEY,
      decode: decodeLargeValueMembers,
      encode: encodeLargeValueMembers,
      onChange: () => {},
    });
  }

  isBeingWritten(hash: string): boolean {
    return this.#admitted.has(hash);
  }

  /**
   * Checks that the client may reference these blobs, replicates them to enough members, and then runs the write.
   * @throws AspenError
   */
  async write<Result>(
    blobs: readonly ValueBlob[],
    ticket: BlobClientTicket,
    write: () => Promise<Result>,
  ): Promise<Result> {
    await this.assertUnderstood();
    await this.#record();
    for (const { hash, format } of blobs) {
      // A ticket with key prefixes may not write a sequence (a list of blobs), because it could list the blobs of other
      // clients.
      if (format === "sequence" && ticket.keyPrefixes.length > 0) throw sequenceError();
      if (this.#deps.mayRead(hash, ticket)) continue;
      const message = `this client has not added blob ${hash}. Add its content again`;
      throw new AspenError("not_found", message, { details: { outcome: "not_applied" } });
    }
    for (const { hash } of blobs) this.#admitted.set(hash, (this.#admitted.get(hash) ?? 0) + 1);
    try {
      for (const blob of blobs) await this.#deps.replicas.spread(blob);
      return await write();
    } finally {
      for (const { hash } of blobs) {
        const left = (this.#admitted.get(hash) ?? 1) - 1;
        if (left === 0) this.#admitted.delete(hash);
        else this.#admitted.set(hash, left);
      }
    }
  }

  /**
   * Checks that every member has a blob store. No reference may be proposed before that (KQ1).
   * @throws AspenError `value_too_large`, `unavailable`
   */
  async assertUnderstood(): Promise<void> {
    this.#members.refresh();
    for (const peerId of this.#members.value ?? []) this.#confirmed.add(peerId);
    if (this.#unconfirmed().length === 0) return;
    this.#confirming ??= this.#confirm().finally(() => (this.#confirming = undefined));
    await this.#confirming;
  }

  /**
   * Records in the replicated state that all current members have a blob store, so that they need not be up for
   * later writes (KQ1). Only the leader can do this.
   */
  async #record(): Promise<void> {
    const peerIds = this.#deps.directory.members.map(({ peerId }) => peerId);
    const isRecorded = (): boolean => peerIds.every((peerId) => this.#members.value?.includes(peerId) === true);
    if (!isRecorded()) await this.#members.update(() => (isRecorded() ? undefined : peerIds));
  }

  #unconfirmed(): PeerDirectory["members"] {
    return this.#deps.directory.members.filter(({ peerId }) => !this.#confirmed.has(peerId));
  }

  async #confirm(): Promise<void> {
    const { peers, localPeerId } = this.#deps;
    for (const member of this.#unconfirmed()) {
      if (member.peerId !== localPeerId) await this.#ask(member, peers);
      this.#confirmed.add(member.peerId);
    }
  }

  async #ask(member: NodeRecord, peers: LargeValueGateDeps["peers"]): Promise<void> {
    const details = { nodeId: member.nodeId, outcome: "not_applied" };
    let features: readonly string[];
    try {
      features = await peers.listFeatures(member);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The request can fail for a moment although the member runs, for example just after its start.
      if (this.#deps.roster.has(member.nodeId)) return;
      const message = `values above 1 MiB need all members, and node ${member.nodeId} does not answer. Start it`;
      throw new AspenError("unavailable", message, { details, cause: error });
    }
    if (features.includes(LARGE_VALUES)) return;
    const message = `values above 1 MiB need all members, and node ${member.nodeId} has no blob store. Give it one`;
    throw new AspenError("value_too_large", message, { details });
  }
}

export function sequenceError(): AspenError {
  const details = { outcome: "not_applied" };
  return new AspenError("forbidden", "a directory needs a ticket for all keys, or is stored as one blob", { details });
}
