/**
 * Exchanges the large values of a replica with peers. A download first goes to a blob store that only this command
 * uses, because other commands must be able to open the replica's own store in the meantime.
 */
import { setTimeout as delay } from "node:timers/promises";
import { BlobExchange, type BlobStatus, type BlobStore } from "@aspenjs/blobs";
import { formatCount } from "@aspenjs/operator/internal";
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import { limits } from "../../../limits.ts";
import { openTransferStore } from "./replica-file.ts";
import type { ReplicaLender } from "./replica-lender.ts";

const POLL_MS = 100;
/** How many hashes one request asks a peer about. */
const HASHES_ASKED = 100;
const FETCHES_MAX = 4;
const PROVIDERS_MAX = 8;

interface TransferDeps {
  readonly path: string;
  readonly lender: ReplicaLender;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly mayRead: (peerId: PeerId, hash: string) => Promise<boolean>;
}

interface Value {
  readonly key: string;
  readonly hash: string;
  readonly byteLength: number;
  readonly position: number;
}

/** The large values whose content is missing: `here` on this replica, and `there` on the peer. */
export interface Lacking {
  readonly here: readonly Value[];
  readonly there: readonly Value[];
}

export class ValueTransfer {
  readonly #lender: ReplicaLender;
  readonly #arriving: BlobStore;
  /**
   * The hashes being downloaded. Garbage collection of `#arriving` keeps them, so that an interrupted download can
   * resume.
   */
  readonly #wanted: Set<string>;
  readonly #exchange: BlobExchange;
  readonly #closing = new AbortController();
  readonly #fetches = new SerialQueue();

  private constructor({ lender, transport, clock, mayRead }: TransferDeps, arriving: BlobStore, wanted: Set<string>) {
    this.#lender = lender;
    this.#arriving = arriving;
    this.#wanted = wanted;
    const served = {
      status: (hash: string) => lender.borrow(async (_document, values) => (await values.open()).status(hash)),
      openShared: (hash: string) =>
        lender.borrow(async (_document, values) => {
          // The content is returned out of the borrowed step, because its files stay readable after the store is
          // closed.
          const content = await (await values.open()).openContent(hash);
          return { content, parts: () => undefined, isReplaced: () => false };
        }),
    };
    this.#exchange = new BlobExchange({ store: arriving, served, transport, clock, mayRead });
  }

  /**
   * Opens the store for downloads. It must be called before the transport starts, so that peers' requests find a
   * handler.
   */
  static async open(deps: TransferDeps): Promise<ValueTransfer> {
    const wanted = new Set<string>();
    return new ValueTransfer(deps, await openTransferStore(deps.path, wanted), wanted);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#fetches.settled;
    await this.#arriving.close();
  }

  /**
   * Finds out which large values this replica and the peer each lack, and removes content that this replica no longer
   * needs.
   */
  async survey(peerId: PeerId | undefined): Promise<Lacking> {
    const { here, offered, hidden } = await this.#lender.borrow(async (document, values) => {
      const { replica } = document;
      const found = { here: [] as Value[], offered: [] as Value[], hidden: [] as Value[] };
      // A value that another author has replaced is hidden, and is needed again only if that author is revoked. The
      // owner's replica, which the ticket names, keeps such values, so this replica may drop those that the owner has.
      const isKeptThere = !document.isOwner && document.peers.some((peer) => peer.peerId === peerId);
      for (const value of Array.from(replica.set.largeValues())) {
        const isHere = (await values.open()).status(value.hash).kind === "complete";
        if (replica.set.blobs.isMissing(value.position) === isHere) {
          replica.setMissing(value.position, value.hash, !isHere);
        }
        if (!value.isHidden) found[isHere ? "offered" : "here"].push(value);
        else if (isHere && isKeptThere) found.hidden.push(value);
      }
      return found;
    });
    if (peerId === undefined) return { here, there: [] };
    const spare = (await this.#ask(peerId, hidden)).filter(({ status }) => status.kind === "complete");
    if (spare.length > 0) {
      await this.#lender.borrow(async ({ replica }, values) => {
        for (const { value } of spare) replica.setMissing(value.position, value.hash, true);
        await values.collectGarbage();
      });
    }
    return { here, there: lackingOf(await this.#ask(peerId, offered)) };
  }

  /**
   * Downloads the values that this replica lacks, and waits for the peer to download those that it lacks. Gives up
   * after `idleTimeoutMs` without progress, and returns what is still missing.
   */
  async complete(peerId: PeerId, lacking: Lacking, idleTimeoutMs: number): Promise<Lacking> {
    let { here, there } = lacking;
    let least = Number.POSITIVE_INFINITY;
    for (let endMs = 0; ; await delay(POLL_MS)) {
      here = await this.fetch([peerId], here);
      const answers = await this.#ask(peerId, there);
      there = lackingOf(answers);
      if (here.length + there.length === 0) return { here, there };
      const groups = answers.reduce(
        (sum, { status }) => sum + (status.kind === "partial" ? status.syncedGroups : 0),
        0,
      );
      // `left` measures the remaining work. It falls by 1 for each completed value, and by a fraction for each part of
      // a value that the peer has received.
      const left = here.length + there.length + 1 / (2 + groups);
      if (left < least) {
        least = left;
        endMs = performance.now() + idleTimeoutMs;
      }
      if (performance.now() >= endMs) return { here, there };
    }
  }

  /** Downloads the values from these peers, after any earlier download, and returns those that no peer has sent. */
  fetch(peerIds: readonly PeerId[], values: readonly Value[]): Promise<readonly Value[]> {
    return this.#fetches.run(() => this.#fetchAll(peerIds, values));
  }

  async #fetchAll(peerIds: readonly PeerId[], values: readonly Value[]): Promise<readonly Value[]> {
    if (this.#closing.signal.aborted) return values;
    this.#wanted.clear();
    for (const { hash } of values) this.#wanted.add(hash);
    const queue = Map.groupBy(values, ({ hash }) => hash).values();
    const fetchNext = async (): Promise<void> => {
      for (const same of queue) await this.#fetchOne(peerIds, same);
    };
    const fetches = Array.from({ length: FETCHES_MAX }, fetchNext);
    // All downloads end before the first failure is thrown, so that none keeps running after the error is reported.
    await Promise.allSettled(fetches);
    await Promise.all(fetches);
    if (this.#arriving.list({ limit: 1 }).length > 0) await this.#arriving.collectGarbage();
    return values.filter(({ hash }) => this.#wanted.has(hash));
  }

  /**
   * Downloads one blob, and moves it into the replica's store.
   * @param same the values of all keys that have this content
   */
  async #fetchOne(peerIds: readonly PeerId[], same: readonly Value[]): Promise<void> {
    const [first] = same;
    const { signal } = this.#closing;
    if (first === undefined || signal.aborted) return;
    const { hash, byteLength } = first;
    const providers = peerIds.slice(0, PROVIDERS_MAX).map((peerId) => ({ peerId, addresses: [] }));
    try {
      await this.#exchange.fetch(hash, { providers, ranges: [{ start: 0, end: byteLength }], signal });
    } catch (error) {
      // No peer has sent the value. It stays in `#wanted`, so the caller reports it as still missing.
      if (AspenError.isCode(error, "unavailable") || AspenError.isCode(error, "timeout")) return;
      throw error;
    }
    // The requested range was not the whole blob, so the blob is larger than its entry claims, and is not accepted.
    if (this.#arriving.status(hash).kind !== "complete") return;
    await this.#lender.borrow(async ({ replica }, values) => {
      await (await values.open()).add(this.#arriving.stream(hash));
      for (const { position } of same) replica.setMissing(position, hash, false);
    });
    this.#wanted.delete(hash);
    await this.#arriving.delete(hash);
  }

  async #ask(peerId: PeerId, values: readonly Value[]): Promise<readonly Answer[]> {
    const answers: Answer[] = [];
    for (let start = 0; start < values.length; start += HASHES_ASKED) {
      const asked = values.slice(start, start + HASHES_ASKED);
      const hashes = asked.map(({ hash }) => hash);
      const statuses = await this.#exchange.ask(peerId, hashes);
      answers.push(
        ...asked.map((value, index) => ({ value, status: statuses[index] ?? ({ kind: "absent" } as const) })),
      );
    }
    return answers;
  }
}

interface Answer {
  readonly value: Value;
  readonly status: BlobStatus;
}

function lackingOf(answers: readonly Answer[]): readonly Value[] {
  return answers.filter(({ status }) => status.kind !== "complete").map(({ value }) => value);
}

/** One sentence for each side that lacks something. */
export function lackingTexts({ here, there }: Lacking): readonly string[] {
  const remedy = "synchronize the copy that wrote it, or set or delete the key, which loses that content in every copy";
  return [
    ...(here.length === 0 ? [] : [`this copy lacks the content of ${keysText(here)}; ${remedy}`]),
    ...(there.length === 0 ? [] : [`the peer has not fetched the content of ${keysText(there)} yet`]),
  ];
}

function keysText(values: readonly Value[]): string {
  const named = values.slice(0, limits.replicaKeysNamed).map(({ key }) => JSON.stringify(key));
  const more = values.length > named.length ? ` and ${formatCount(values.length - named.length)} more` : "";
  return named.join(", ") + more;
}
