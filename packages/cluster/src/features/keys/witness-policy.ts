/**
 * Decides whether clients may read with witnesses. In such a read, the client itself asks followers to confirm the
 * leader's term. That is faster for a single client, but costs a request to several nodes, whereas one heartbeat round
 * of the leader confirms any number of ordinary reads. Only the leader sees enough of the load to choose.
 */
import type { PeerId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";

/** The load is assessed once per this many gets. */
const GROUP_GETS = 64;
/**
 * The node counts as busy only if `GROUP_GETS` gets arrive within this time. Slower gets would rarely share a heartbeat
 * round.
 */
const BUSY_GROUP_MS = 128;
/**
 * With more reading clients than this, sharing the leader's heartbeat rounds costs the cluster less than each client
 * asking followers.
 */
const READERS_MAX = 3;
/**
 * Once the node counts as busy, it stays so for this long, so that a short pause in the load does not switch all
 * clients back to witnesses.
 */
const BUSY_MS = 1_000;
/**
 * Beyond this many clients, reads with witnesses are rejected, because each client would stay connected to followers
 * too, and burden them.
 */
const CLIENTS_MAX = 256;

export class WitnessPolicy {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #clients: { readonly clientCount: number };
  readonly #readers = new Set<PeerId>();
  #getCount = 0;
  #groupStartMs: number;
  #busyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "nowMs">, clients: { readonly clientCount: number }) {
    this.#clock = clock;
    this.#clients = clients;
    this.#groupStartMs = clock.nowMs();
  }

  get allowsWitnesses(): boolean {
    return this.#clients.clientCount <= CLIENTS_MAX && this.#clock.nowMs() >= this.#busyUntilMs;
  }

  /** Call it for each linearizable get, with or without witnesses. */
  noteGet(peerId: PeerId): void {
    if (this.#readers.size <= READERS_MAX) this.#readers.add(peerId);
    this.#getCount += 1;
    if (this.#getCount < GROUP_GETS) return;
    const nowMs = this.#clock.nowMs();
    const isBusy = this.#readers.size > READERS_MAX && nowMs - this.#groupStartMs < BUSY_GROUP_MS;
    if (isBusy) this.#busyUntilMs = nowMs + BUSY_MS;
    this.#readers.clear();
    this.#getCount = 0;
    this.#groupStartMs = nowMs;
  }
}
