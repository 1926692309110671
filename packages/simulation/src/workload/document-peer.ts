import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { DocumentSync, limits, SharedDocument } from "@aspenjs/docs-crdt";
import type { Endpoint } from "@aspenjs/transport";
import type { SimulatedClient } from "../cluster/simulated-client.ts";
import { DocumentDisk } from "../disk/document-disk.ts";

export interface DocumentPeerOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly addressOf: (peerId: string) => string;
  /** Returns the true time, without any clock skew, in milliseconds. */
  readonly nowMs: () => number;
  /** Called with what went wrong if something that was written is lost, or if the replicas stay different. */
  readonly onWrong: (message: string) => void;
  readonly isStopping: () => boolean;
}

interface Running {
  readonly transport: Endpoint;
  readonly sync: DocumentSync;
}

/** An arbitrary date. */
const START_MS = 1_790_000_000_000;
const KEYS = ["a", "a/1", "a/10", "b", "b/1"];
const PREFIXES = ["a/", "b", ""];
const LARGE_BYTES = limits.inlineBytesMax + 1;
const PAUSE_MS_MAX = 4_000;
const AWAY_MS_MAX = 8_000;
/** The largest clock skew. It exceeds the ten minutes that an entry may be ahead, so replicas must hold some back. */
const SKEW_MS_MAX = 1_200_000;
const EQUAL_WITHIN_MS = 25_000;
const POLL_MS = 500;

/**
 * Edits one replica of a document that all peers share. Its clock jumps, and after a power cut it is offline for a
 * while. It checks that each write takes effect, that acknowledged writes survive, and that all replicas finally become
 * equal (DE3, DE4, DE6, DS2, DY3 and DY4 in the SPEC.md of `@aspenjs/docs-crdt`).
 */
export class DocumentPeer {
  readonly #options: DocumentPeerOptions;
  readonly #random: SeededRandom;
  readonly #disk: DocumentDisk;
  readonly #values = createMemoryBlobStore();
  /** For each key, the timestamp of this peer's newest acknowledged write. */
  readonly #acknowledged = new Map<string, number>();
  #document: SharedDocument;
  #running: Running | undefined;
  #skewMs = 0;
  #isEditing = true;
  writeCount = 0;
  powerCutCount = 0;
  isDone = false;

  constructor(options: DocumentPeerOptions, ticket?: string) {
    this.#options = options;
    this.#random = options.random;
    this.#disk = new DocumentDisk(options.random, (delayMs) => options.client.sleep(delayMs));
    this.#document = this.#open(ticket);
  }

  get name(): string {
    return this.#options.client.name;
  }

  createTicket(): string {
    return this.#document.createTicket();
  }

  async run(others: readonly DocumentPeer[]): Promise<void> {
    // The disk is synced first, because a power cut would lose the new document's keys, which exist nowhere else.
    await this.#disk.sync();
    await this.#goOnline(others);
    while (!this.#options.isStopping()) {
      await this.#options.client.sleep(this.#random.below(PAUSE_MS_MAX));
      const action = this.#random.below(12);
      if (action === 0) await this.#losePower(others);
      else if (action === 1) this.#skewMs = this.#random.below(SKEW_MS_MAX);
      else await this.#edit(action);
    }
    // All peers end with the largest skew, so that their clocks agree and no entry is ahead of them.
    this.#skewMs = SKEW_MS_MAX;
    this.#isEditing = false;
    await this.#expectEqual(others);
    await this.#goOffline();
    this.isDone = true;
  }

  #open(ticket?: string): SharedDocument {
    const { nowMs } = this.#options;
    return new SharedDocument(this.#disk.open(), {
      wallMs: () => START_MS + Math.floor(nowMs()) + this.#skewMs,
      values: this.#values,
      random: this.#random,
      ...(ticket === undefined ? {} : { ticket }),
    });
  }

  async #goOnline(others: readonly DocumentPeer[]): Promise<void> {
    const { client, addressOf } = this.#options;
    const { clock, random } = client.process;
    const transport = client.createEndpoint();
    const mayRead = (peerId: string, hash: string): boolean => sync.mayRead(peerId, hash);
    const exchange = new BlobExchange({ store: this.#values, transport, clock, mayRead });
    const sync: DocumentSync = new DocumentSync({ transport, clock, random, exchange });
    this.#running = { transport, sync };
    await transport.start();
    sync.add(this.#document);
    const peerIds = others.map((other) => other.#options.client.peerId);
    transport.setDesiredPeers(peerIds.map((peerId) => ({ peerId, addresses: [addressOf(peerId)] })));
  }

  async #goOffline(): Promise<void> {
    this.#running?.sync.close();
    await this.#running?.transport.stop();
    this.#running = undefined;
  }

  async #losePower(others: readonly DocumentPeer[]): Promise<void> {
    this.powerCutCount += 1;
    const unacknowledged = this.#document.put(this.#random.pick(KEYS), "late").catch(() => {});
    this.#disk.cutPower();
    await unacknowledged;
    await this.#goOffline();
    await this.#options.client.sleep(this.#random.below(AWAY_MS_MAX));
    this.#document = this.#open();
    for (const [key, timeUs] of this.#acknowledged) {
      if (this.#hasSince(key, timeUs)) continue;
      this.#options.onWrong(`${this.name}: a power cut has taken back a write to ${key}`);
    }
    await this.#goOnline(others);
  }

  async #edit(action: number): Promise<void> {
    const key = this.#random.pick(KEYS);
    const before = this.#document.get(key)?.timeUs ?? 0;
    this.writeCount += 1;
    if (action === 2) return await this.#document.deletePrefix(this.#random.pick(PREFIXES), { all: true });
    if (action === 3) await this.#document.delete(key);
    else if (action === 4) await this.#document.put(key, new Uint8Array(LARGE_BYTES).fill(this.#random.below(4)));
    else await this.#document.put(key, `${this.name} ${this.writeCount}`);
    const [written] = this.#document.entries({ author: this.#document.author, key });
    // Another author's deletion may have removed the entry while it was becoming durable.
    const timeUs = written?.timeUs ?? before + 1;
    if (timeUs <= before || !this.#hasSince(key, timeUs)) {
      this.#options.onWrong(`${this.name}: a write to ${key} has changed nothing`);
    }
    this.#acknowledged.set(key, timeUs);
    return undefined;
  }

  /** Whether this peer still has its own entry for the key, or anyone's deletion of that key, from `timeUs` or later. */
  #hasSince(key: string, timeUs: number): boolean {
    const { author, replica } = this.#document;
    if (replica.set.isDeletedSince(key, { timeUs, hash: new Uint8Array(0) })) return true;
    return this.#document.entries({ author, key }).some((entry) => entry.timeUs >= timeUs);
  }

  /**
   * The number of large values that this replica still lacks. It includes those of entries that other authors have
   * replaced, because revoking those authors would show the entries again.
   */
  get #missingCount(): number {
    return this.#document.replica.set.blobs.missingCount;
  }

  get #description(): string {
    const { fingerprint } = this.#document;
    const problems = this.#running?.sync
      .statusOf(this.#document)
      .map(({ peerId, problem }) => `${peerId} ${String(problem)}`);
    return `${this.name} has ${fingerprint.slice(0, 8)}, lacks ${this.#missingCount} values, ${problems?.join(", ")}`;
  }

  async #expectEqual(others: readonly DocumentPeer[]): Promise<void> {
    const { client, onWrong } = this.#options;
    const peers = [this, ...others];
    const isEqual = (): boolean =>
      peers.every((peer) => !peer.#isEditing && peer.#missingCount === 0) &&
      new Set(peers.map((peer) => peer.#document.fingerprint)).size === 1;
    for (let waitedMs = 0; !isEqual(); waitedMs += POLL_MS) {
      if (waitedMs > EQUAL_WITHIN_MS) {
        return onWrong(`the copies of a document stay different: ${peers.map((peer) => peer.#description).join("; ")}`);
      }
      for (const other of others) this.#running?.sync.compareWith(other.#options.client.peerId);
      await client.sleep(POLL_MS);
    }
    return undefined;
  }
}
