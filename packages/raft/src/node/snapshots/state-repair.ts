import type { IncomingRequest, LogIndex, NodeId, SnapshotMeta, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { decodeRepairRequest, encodeRepairRequest } from "../../wire/snapshot-codec.ts";
import { limits } from "../limits.ts";
import type { Applier } from "../log/applier.ts";
import type { RaftPeers } from "../raft-node-options.ts";
import type { SnapshotSender } from "./snapshot-sender.ts";

export interface StateRepairDeps {
  readonly transport: Pick<Transport, "request">;
  readonly protocol: string;
  readonly peers: RaftPeers;
  readonly clock: Pick<Clock, "setTimer">;
  readonly applier: Pick<Applier<unknown>, "neededIndex" | "through" | "pause" | "resume">;
  readonly sender: Pick<SnapshotSender, "sendForRepair">;
}

/**
 * Replaces a damaged state with a snapshot of another member, and serves such requests (RS7).
 *
 * The applier is paused meanwhile, and the snapshot ends between the applied and the committed index of this node. So
 * the log already has its last entry, and the log and the vote stay as they are.
 */
export class StateRepair {
  readonly #deps: StateRepairDeps;
  #source: NodeId | undefined;

  constructor(deps: StateRepairDeps) {
    this.#deps = deps;
  }

  /**
   * Requests a snapshot from `source`, and resolves when it is installed. @throws AspenError if the state was not
   * replaced
   */
  async replaceState(source: NodeId, indexMin: LogIndex, signal: AbortSignal): Promise<void> {
    const { transport, protocol, peers, applier } = this.#deps;
    const peerId = peers.peerIdOf(source);
    if (peerId === undefined) throw new AspenError("unavailable", `node ${source} is not a member`);
    if (this.#source !== undefined) throw new AspenError("conflict", "the state is already being replaced");
    this.#source = source;
    try {
      await applier.pause();
      const request = encodeRepairRequest(Math.max(indexMin, applier.neededIndex));
      await transport.request(peerId, protocol, request, { deadlineMs: limits.repairMsMax, signal });
    } finally {
      this.#source = undefined;
      applier.resume();
    }
  }

  /** Whether this node has asked `from` for a snapshot, and can install this one now. */
  canInstall(from: NodeId, { lastIncluded: { index } }: SnapshotMeta): boolean {
    const { neededIndex, through } = this.#deps.applier;
    return from === this.#source && neededIndex <= index && index <= through;
  }

  /** Like `canInstall`, but waits briefly: the source may have learned of a commit before this node. */
  async isWanted(from: NodeId, meta: SnapshotMeta): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < limits.snapshotOpenMs; waitedMs += limits.repairPollMs) {
      if (from !== this.#source || meta.lastIncluded.index <= this.#deps.applier.through) break;
      await sleep(this.#deps.clock, limits.repairPollMs);
    }
    return this.canInstall(from, meta);
  }

  /**
   * Serves another member's request for a repair by sending it a snapshot. It answers when that member has installed
   * it.
   */
  async serve({ peerId, body, signal }: IncomingRequest): Promise<Uint8Array> {
    const to = this.#deps.peers.nodeIdOf(peerId);
    if (to === undefined) throw new AspenError("forbidden", "not a member of this cluster");
    await this.#deps.sender.sendForRepair(to, decodeRepairRequest(body), signal);
    return new Uint8Array();
  }
}
