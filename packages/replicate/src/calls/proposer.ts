import { mustDecode } from "@aspenjs/codec/internal";
import type { NodeId, Transport } from "@aspenjs/ports";
import type { RaftNode, RaftPeers } from "@aspenjs/raft";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { decodeEntry } from "../wire/entry.ts";

const PROTOCOL = "/aspen/replicate/propose/1";
const DONE = new Uint8Array();

/** Proposes log entries: directly if this node is the leader, and otherwise by a request to the leader. */
export class Proposer {
  readonly #transport: Transport;
  readonly #peers: RaftPeers;
  readonly #raft: RaftNode<undefined>;
  #leader: NodeId | undefined;
  #isLeading = false;
  /** Aborted when the leader changes, which ends the requests to the old leader, because it may never answer. */
  #reign = new AbortController();

  constructor(
    transport: Transport,
    peers: RaftPeers,
    raft: RaftNode<undefined>,
    confirm: (through?: number) => Promise<unknown>,
  ) {
    this.#transport = transport;
    this.#peers = peers;
    this.#raft = raft;
    transport.handle(PROTOCOL, {
      onRequest: async ({ peerId, body }) => {
        if (peers.nodeIdOf(peerId) === undefined) throw new AspenError("forbidden", "not a node of this group");
        // The entry is decoded before it is proposed, because an unreadable entry in the log would stop every node.
        const entry = mustDecode(decodeEntry, body, "invalid_request", "not an entry");
        if (entry.kind !== "confirm") await raft.propose(body);
        await confirm(entry.kind === "confirm" ? entry.through : undefined);
        return DONE;
      },
    });
  }

  get isLeading(): boolean {
    return this.#isLeading;
  }

  /** Whether there is a leader to which an entry can be sent. */
  get isReady(): boolean {
    return this.#isLeading || this.#leaderPeerId !== undefined;
  }

  noteLeader(leader: NodeId | undefined, isLeading: boolean): void {
    this.#leader = leader;
    this.#isLeading = isLeading;
    this.#reign.abort();
    this.#reign = new AbortController();
  }

  /** Tries once to commit the entry. `refused` means that this attempt will never be committed. */
  async propose(entry: Uint8Array): Promise<"committed" | "refused" | "unknown"> {
    const peerId = this.#leaderPeerId;
    try {
      if (this.#isLeading) await this.#raft.propose(entry);
      else if (peerId === undefined) return "refused";
      else {
        // The deadline grows with the entry's size, because a large entry takes long on a slow link, and a retry would
        // not help.
        const deadlineMs = limits.attemptMs + entry.byteLength / 100;
        await this.#transport.request(peerId, PROTOCOL, entry, { deadlineMs, signal: this.#reign.signal });
      }
      return "committed";
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      return error.details["outcome"] === "not_applied" ? "refused" : "unknown";
    }
  }

  get #leaderPeerId(): string | undefined {
    return this.#leader === undefined ? undefined : this.#peers.peerIdOf(this.#leader);
  }
}
