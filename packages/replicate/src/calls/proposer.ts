import { AspenError, type NodeId, type Transport } from "@aspenjs/api";
import { mustDecode } from "@aspenjs/codec/internal";
import type { RaftNode, RaftPeers } from "@aspenjs/raft";
import { limits } from "../limits.ts";
import { decodeEntry } from "../wire/entry.ts";

const PROTOCOL = "/aspen/replicate/propose/1";
const DONE = new Uint8Array();

/** Brings entries to the leader, wherever it is. */
export class Proposer {
  readonly #transport: Transport;
  readonly #peers: RaftPeers;
  readonly #raft: RaftNode<undefined>;
  #leader: NodeId | undefined;
  #isLeading = false;
  /** Ends the request to a leader that has been replaced. It may never answer. */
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
        // An entry that cannot be read would stop every node.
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

  /** One attempt. `refused` means that this attempt will never be committed. */
  async propose(entry: Uint8Array): Promise<"committed" | "refused" | "unknown"> {
    const peerId = this.#leaderPeerId;
    try {
      if (this.#isLeading) await this.#raft.propose(entry);
      else if (peerId === undefined) return "refused";
      else {
        // A large entry takes long on a slow link, and sending it again would not help.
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
