/**
 * Decides whether clients may read with witnesses. Such a read is faster for a client that is alone, but it is a request to
 * several nodes, while one round of the leader confirms any number of ordinary reads. Only the leader sees which case it is.
 */
import type { Clock, PeerId } from "@aspenjs/api";

/** Gets are judged in groups of this size. */
const GROUP_GETS = 64;
/** The gets of a group that takes longer rarely wait for the same round. */
const BUSY_GROUP_MS = 128;
/** With more readers than this, shared rounds cost the cluster less than witnesses. */
const READERS_MAX = 3;
/** A verdict lasts this long, so that one short pause of the load does not invite all clients. */
const BUSY_MS = 1_000;
/** A client stays connected to its witnesses. Beyond this number, those connections would burden the followers. */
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
