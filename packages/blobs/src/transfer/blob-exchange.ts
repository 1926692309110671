import type { IncomingRequest, PeerId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { A_SIGNAL, bindCallbacks } from "@aspenjs/runtime/internal";
import {
  A_PEER_ID,
  A_SAMPLER,
  ASKED_HASHES,
  CHALLENGE_OPTIONS,
  CHALLENGED_BLOB,
  EXCHANGE_DEPS,
  FETCH_OPTIONS,
} from "../arguments/exchange-arguments.ts";
import { checkedReference } from "../arguments/store-arguments.ts";
import { decodeSequence } from "../collections/hash-sequence.ts";
import { parseBlobHash, type BlobHash, type BlobReference } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobStatus } from "../store/blob-store.ts";
import { PENDING_INLINE_MAX, PendingAdditions } from "../store/pending-additions.ts";
import type { BlobHold } from "../store/protections.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { BlobServer } from "./blob-server.ts";
import type { FetchedBlob } from "./fetch-report.ts";
import type { BlobExchangeDeps, FetchOptions } from "./exchange-options.ts";
import { Download, type FetchTarget } from "./download.ts";
import { FetchQueue } from "./fetch-queue.ts";
import { decodeQuestion, decodeStatuses, encodeQuestion, encodeStatuses } from "./peer-questions.ts";
import { BLOBS_PROTOCOL } from "./wire.ts";

const NO_BYTES = new Uint8Array(0);
/** Each concurrent fetch of a sequence's children yields to the event loop after this many children. */
const CHECKED_CHILDREN = 32;
const PUSH_DEADLINE_MS = 86_400_000;
const SAMPLE_RUNS = 16;
const SAMPLE_RUN_GROUPS = 16;

/** Fetches blobs from peers, and lets peers fetch from the store of this node. */
export class BlobExchange {
  readonly #deps: BlobExchangeDeps;
  readonly #server: BlobServer;
  readonly #queue = new FetchQueue();
  readonly #running = new Map<BlobHash, Promise<void>>();
  /** The pairs of peer and hash with a `push` under way. That peer may read the blob even if `mayRead` denies it. */
  readonly #pushed = new Set<string>();

  constructor(given: BlobExchangeDeps) {
    EXCHANGE_DEPS(given, "options");
    const deps = bindCallbacks(given);
    this.#deps = deps;
    const { store, served = store, transport, mayRead = () => true } = deps;
    this.#server = new BlobServer(
      served,
      (peerId, hash) => this.#pushed.has(`${peerId} ${hash}`) || mayRead(peerId, hash),
    );
    transport.handle(BLOBS_PROTOCOL, {
      onStream: (stream) => this.#server.serve(stream),
      onRequest: (request) => this.#onQuestion(request),
    });
  }

  /**
   * Fetches a blob, or what is missing of it, from several providers at once. A sequence is fetched with its children.
   * @throws AspenError `unavailable` if no provider has the rest. What has arrived stays, and the next call continues
   */
  async fetch(target: BlobReference | BlobHash, options: FetchOptions): Promise<FetchedBlob> {
    const reference = checkedReference(typeof target === "string" ? { hash: target } : target, "target");
    FETCH_OPTIONS(options, "options");
    const { priority = 0, signal, tag, hold } = options;
    const ownHold = this.#deps.store.hold();
    try {
      ownHold.protect(reference);
      const download = new Download(this.#deps, options);
      return await this.#queue.run(priority, signal, async () => {
        try {
          await this.#fetchOne(download, { hash: reference.hash, ranges: options.ranges });
          if (reference.format === "sequence") await this.#fetchChildren(download, reference.hash, ownHold);
          // The fetch is skipped for a blob that another call has just recorded, and that record may not be synced yet.
          // Content must be durable before this call returns (WS1).
          await this.#deps.store.catalog.flush();
          if (tag !== undefined) await this.#deps.store.tags.set(tag, reference);
          hold?.protect(reference);
          return { ...reference, ...download.report(this.#byteLengthOf(reference.hash)) };
        } finally {
          download.close();
        }
      });
    } finally {
      ownHold.release();
    }
  }

  /**
   * Checks that a provider really has a blob, whether or not this store has it. The provider must send all of a blob of
   * up to 4 MiB, or 4 MiB from random places of a larger one. Nothing is stored.
   * @throws AspenError `unavailable` if no provider passes the check
   */
  async challenge(
    blob: { readonly hash: BlobHash; readonly byteLength: number },
    options: Pick<FetchOptions, "providers" | "signal">,
    random: Pick<Random, "below">,
  ): Promise<void> {
    CHALLENGED_BLOB(blob, "blob");
    CHALLENGE_OPTIONS(options, "options");
    A_SAMPLER(random, "random");
    const { hash, byteLength } = blob;
    const download = new Download(this.#deps, options);
    try {
      await download.challenge(parseBlobHash(hash), sampleOfGroups(groupCountOf(byteLength), random));
    } finally {
      download.close();
    }
  }

  /** Asks a connected peer whether it has each of these blobs completely, partly or not at all. */
  async ask(peerId: PeerId, hashes: readonly BlobHash[]): Promise<readonly BlobStatus[]> {
    A_PEER_ID(peerId, "peerId");
    ASKED_HASHES(hashes, "hashes");
    const question = encodeQuestion({ kind: "status", hashes: hashes.map(parseBlobHash) });
    const response = await this.#deps.transport.request(peerId, BLOBS_PROTOCOL, question, {
      deadlineMs: limits.openTimeoutMs,
    });
    return decodeStatuses(response, hashes.length);
  }

  /** Makes a connected peer fetch a blob from here. Resolves when the peer has it. The peer must allow it. */
  async push(peerId: PeerId, reference: BlobReference, signal?: AbortSignal): Promise<void> {
    const { store, transport } = this.#deps;
    A_PEER_ID(peerId, "peerId");
    const { hash, format } = checkedReference(reference, "reference");
    if (signal !== undefined) A_SIGNAL(signal, "signal");
    const children = format === "sequence" ? decodeSequence(await store.read(hash)) : [];
    const pushed = [hash, ...children].map((each) => `${peerId} ${each}`);
    for (const each of pushed) this.#pushed.add(each);
    try {
      const question = encodeQuestion({ kind: "push", reference: { hash, format } });
      const options = { deadlineMs: PUSH_DEADLINE_MS, ...(signal === undefined ? {} : { signal }) };
      await transport.request(peerId, BLOBS_PROTOCOL, question, options);
    } finally {
      for (const each of pushed) this.#pushed.delete(each);
    }
  }

  async #onQuestion({ peerId, body, signal }: IncomingRequest): Promise<Uint8Array> {
    const { store, served = store, mayRead = () => true, mayPush = () => false } = this.#deps;
    const question = decodeQuestion(body);
    if (question.kind === "status") {
      const statuses: BlobStatus[] = [];
      for (const hash of question.hashes) {
        statuses.push((await mayRead(peerId, hash)) ? await served.status(hash) : { kind: "absent" });
      }
      // The peer may rely on `complete`, and the record of a blob that has just arrived may not be synced yet.
      if (statuses.some(({ kind }) => kind === "complete")) await store.catalog.flush();
      return encodeStatuses(statuses);
    }
    if (question.kind === "doubt") {
      if (await mayRead(peerId, question.hash)) this.#deps.onDoubt?.(question.hash);
      return NO_BYTES;
    }
    if (!(await mayPush(peerId, question.reference.hash))) {
      throw new AspenError("forbidden", "this node does not take blobs that peers push");
    }
    await this.fetch(question.reference, { providers: [{ peerId, addresses: [] }], signal });
    return NO_BYTES;
  }

  async #fetchChildren(download: Download, hash: BlobHash, hold: BlobHold): Promise<void> {
    const { store, clock } = this.#deps;
    const children = [...new Set(decodeSequence(await store.read(hash)))];
    for (const child of children) hold.protect({ hash: child, format: "raw" });
    const pending = new PendingAdditions(PENDING_INLINE_MAX);
    let next = 0;
    const fetchNext = async (): Promise<void> => {
      for (let count = 1; next < children.length; count += 1) {
        const position = next;
        next += 1;
        if (count % CHECKED_CHILDREN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
        await this.#fetchOne(download, { hash: children[position] ?? "", position, pending });
      }
    };
    try {
      await Promise.all(Array.from({ length: limits.fetchesMax }, fetchNext));
    } finally {
      await pending.settle();
    }
    await pending.finish();
  }

  /** Fetches one blob unless it is complete. A second fetch of the same blob waits for the first to end. */
  async #fetchOne(download: Download, target: FetchTarget): Promise<void> {
    const { hash } = target;
    for (let running = this.#running.get(hash); running !== undefined; running = this.#running.get(hash)) {
      await running.catch(() => {});
    }
    if (this.#deps.store.status(hash).kind === "complete") return;
    const running = download.fetch(target);
    this.#running.set(hash, running);
    try {
      await running;
    } finally {
      this.#running.delete(hash);
    }
  }

  #byteLengthOf(hash: BlobHash): number {
    const status = this.#deps.store.status(hash);
    return status.kind === "absent" ? 0 : status.byteLength;
  }
}

/** Picks a random sample of a blob's 16 KiB groups: one consecutive run from each of up to 16 equal parts. */
function sampleOfGroups(groupCount: number, random: Pick<Random, "below">): GroupRanges {
  const sample = new GroupRanges();
  const partGroups = Math.max(SAMPLE_RUN_GROUPS, Math.ceil(groupCount / SAMPLE_RUNS));
  for (let first = 0; first < groupCount; first += partGroups) {
    const spareGroups = Math.max(0, Math.min(partGroups, groupCount - first) - SAMPLE_RUN_GROUPS);
    const start = first + random.below(spareGroups + 1);
    sample.add({ start, end: Math.min(start + SAMPLE_RUN_GROUPS, groupCount) });
  }
  return sample;
}
