/**
 * Waits until a peer has stored the earlier writes of a document (DY8 of SPEC.md).
 *
 * Only a comparison that this side has begun counts as proof. A peer makes its entries durable before it responds, but
 * the fingerprints in its own first message may include entries that it is still writing to its disk.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, unlessAborted } from "@aspenjs/runtime/internal";
import type { News } from "../document/news.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { ValueExchange } from "../ports/value-exchange.ts";
import type { PeerReplica } from "./peer-replica.ts";
import type { PeerProgress, ReplicaQueue } from "./replica-queue.ts";

/** How many hashes one question to a peer has. */
const ASKED_HASHES_MAX = 1_000;

export interface DeliveryDeps {
  readonly clock: Clock;
  readonly exchange: ValueExchange | undefined;
  readonly queue: ReplicaQueue;
  /** Announces the end of each comparison and connection. It is over when the synchronization is closed. */
  readonly changes: News;
  /** Returns the connected peers with which this node may begin to compare the document. */
  readonly peersToAsk: (document: SharedDocument) => readonly PeerId[];
}

/** How far the earlier writes have got at one peer. */
type Verdict =
  /** `isWhole` is false if the peer's ticket covers only some of this replica's keys. */
  | { readonly kind: "stored"; readonly isWhole: boolean }
  | { readonly kind: "pending" }
  /** The peer does not have the document, or does not run the protocol. */
  | { readonly kind: "absent" }
  | { readonly kind: "refused"; readonly error: unknown };

const PENDING: Verdict = { kind: "pending" };
const ABSENT: Verdict = { kind: "absent" };

export async function whenDelivered(deps: DeliveryDeps, document: SharedDocument, signal?: AbortSignal): Promise<void> {
  const { replica, pending, unsaved } = document;
  await unlessAborted(pending.settled, signal);
  while (unsaved.state.kind === "saving") await nextOf([unsaved.news], deps, document, signal);
  if (unsaved.state.kind === "failed") throw unsaved.state.error;
  for (;;) {
    await unlessAborted(replica.flush(), signal);
    const { removedCount } = replica.set.blobs;
    await new Delivery(deps, document).run(signal);
    // A large value that was replaced meanwhile may never reach the peer, so the value that replaced it has to.
    if (replica.set.blobs.removedCount === removedCount) return;
  }
}

/** Waits for the next announcement of `others`, the synchronization or the replica, unless one of the two has ended. */
async function nextOf(
  others: readonly News[],
  { changes }: DeliveryDeps,
  { replica }: SharedDocument,
  signal: AbortSignal | undefined,
): Promise<void> {
  assertRunning(changes, replica);
  await unlessAborted(Promise.race([changes, replica.news, ...others].map(({ next }) => next)), signal);
}

function assertRunning(changes: News, replica: SharedDocument["replica"]): void {
  if (changes.isOver) throw new AspenError("shutting_down", "the documents are not synchronized any more");
  replica.assertUsable();
}

/** Waits for the entries that are durable when it is created. */
class Delivery {
  readonly #deps: DeliveryDeps;
  readonly #document: SharedDocument;
  readonly #position: number;
  /** The peers for which this delivery has requested a comparison. An older refusal may be out of date. */
  readonly #asked = new Set<PeerReplica>();
  /** For each peer that has the entries, whether it has their large values too. */
  readonly #contents = new Map<PeerReplica, Verdict>();
  readonly #ending = new AbortController();

  constructor(deps: DeliveryDeps, document: SharedDocument) {
    this.#deps = deps;
    this.#document = document;
    this.#position = document.replica.durablePosition;
  }

  async run(signal: AbortSignal | undefined): Promise<void> {
    try {
      while (!this.#isDone()) await nextOf([], this.#deps, this.#document, signal);
    } finally {
      this.#ending.abort();
    }
  }

  /** @throws AspenError the refusal of a peer, if no other peer has the writes or is about to get them */
  #isDone(): boolean {
    const { queue, changes, peersToAsk } = this.#deps;
    assertRunning(changes, this.#document.replica);
    const peerIds = peersToAsk(this.#document);
    const known = queue.progressOf(this.#document);
    const verdicts = known.map((each) => this.#verdictOf(each, peerIds.includes(each.peerReplica.peerId)));
    if (verdicts.some((verdict) => verdict.kind === "stored" && verdict.isWhole)) return true;
    if (verdicts.includes(PENDING) || verdicts.every((verdict) => verdict === ABSENT)) return false;
    // Some peers have refused, or may read only some keys. A peer that was never asked may do better.
    const unknown = peerIds.filter((peerId) => !known.some(({ peerReplica }) => peerReplica.peerId === peerId));
    for (const peerId of unknown) this.#ask(queue.replicaOf(peerId, this.#document));
    if (unknown.length > 0) return false;
    const refusal = verdicts.find((verdict) => verdict.kind === "refused");
    if (refusal !== undefined) throw refusal.error;
    return true;
  }

  #verdictOf({ peerReplica, isBusy, problem }: PeerProgress, mayAsk: boolean): Verdict {
    const { stored, hasMet, isMember } = peerReplica;
    if (stored !== undefined && stored.position >= this.#position) return this.#contentAt(peerReplica, stored.prefixes);
    if (isBusy) return PENDING;
    const refusal = refusalOf(peerReplica, problem);
    if (refusal !== undefined && this.#asked.has(peerReplica)) return { kind: "refused", error: refusal };
    if (!mayAsk) return ABSENT;
    if (refusal !== undefined || (hasMet && isMember)) return this.#ask(peerReplica);
    // The peer is in the middle of its first comparison, or the queue repeats a failed one.
    return isMember || (problem instanceof AspenError && problem.retryable) ? PENDING : ABSENT;
  }

  #ask(peerReplica: PeerReplica): Verdict {
    this.#asked.add(peerReplica);
    this.#deps.queue.request(peerReplica);
    return PENDING;
  }

  #contentAt(peerReplica: PeerReplica, prefixes: readonly string[]): Verdict {
    const known = this.#contents.get(peerReplica);
    if (known !== undefined) return known;
    this.#contents.set(peerReplica, PENDING);
    const isWhole = this.#document.replica.prefixes.every((prefix) => prefixes.includes(prefix));
    void this.#awaitContent(peerReplica, prefixes)
      .then(
        () => this.#contents.set(peerReplica, { kind: "stored", isWhole }),
        (error: unknown) => this.#contents.set(peerReplica, { kind: "refused", error }),
      )
      .then(() => this.#deps.changes.announce());
    return PENDING;
  }

  /** Asks the peer again and again, because it fetches large values by itself, and does not report their arrival. */
  async #awaitContent(peerReplica: PeerReplica, prefixes: readonly string[]): Promise<void> {
    const { clock, exchange } = this.#deps;
    const { set } = this.#document.replica;
    let lacking = this.#largeValuesAfter(peerReplica.contentPosition, prefixes);
    if (exchange === undefined) return this.#assertNoneOwn(lacking);
    for (let pauseMs: number = limits.newsDelayMs; lacking.length > 0 && exchange.ask !== undefined;) {
      const complete = await completeAt(exchange, peerReplica.peerId, lacking);
      lacking = lacking.filter(({ hash }) => !complete.has(hash));
      if (lacking.length === 0) break;
      await sleep(clock, pauseMs, this.#ending.signal);
      // The verdict on a peer that has disconnected is never read.
      const isConnected = this.#deps.queue.replicasOf(this.#document).includes(peerReplica);
      if (this.#ending.signal.aborted || !isConnected) return;
      pauseMs = Math.min(2 * pauseMs, limits.retryMsMin);
      lacking = lacking.filter(({ key, position }) => set.deciding(key)?.position === position);
    }
    peerReplica.contentPosition = Math.max(peerReplica.contentPosition, this.#position);
    return undefined;
  }

  /** Returns the current large values whose content this replica has, and that the peer may read. */
  #largeValuesAfter(after: number, prefixes: readonly string[]): readonly LargeValue[] {
    const { set } = this.#document.replica;
    // The index of large values is shorter than all entries, but longer than those since an earlier delivery.
    const values: LargeValue[] = after === 0 ? [...set.largeValues()] : [];
    for (const { position, signed } of after === 0 ? [] : set.entriesAfter(after)) {
      const { key, content } = signed.entry;
      if (content.kind === "blob") values.push({ key, hash: content.hash, position });
    }
    return values.filter(
      ({ key, position }) =>
        position <= this.#position &&
        prefixes.some((prefix) => key.startsWith(prefix)) &&
        set.deciding(key)?.position === position &&
        !set.blobs.isMissing(position),
    );
  }

  #assertNoneOwn(values: readonly LargeValue[]): void {
    const own = values.find(({ key }) => this.#document.find(key)?.author === this.#document.author);
    if (own === undefined) return;
    const problem = `the value of ${JSON.stringify(own.key)} has more than ${limits.inlineBytesMax} bytes`;
    throw new AspenError("unsupported", `${problem}: pass a BlobExchange to DocumentSync as \`exchange\``);
  }
}

interface LargeValue {
  readonly key: string;
  readonly hash: string;
  readonly position: number;
}

/** Returns the reason for which waiting for this peer is unlikely to help, if there is one. */
function refusalOf(peerReplica: PeerReplica, problem: unknown): AspenError | undefined {
  if (problem !== undefined) return peerReplica.isRefusal(problem) ? problem : undefined;
  const { heldBack } = peerReplica;
  return heldBack && new AspenError("conflict", `the copies stay different: ${heldBack.join("; ")}`);
}

/** Returns the hashes of the values that the peer has. After a failure that may pass, it returns those known so far. */
async function completeAt(
  exchange: ValueExchange,
  peerId: PeerId,
  values: readonly LargeValue[],
): Promise<ReadonlySet<string>> {
  const hashes = [...new Set(values.map(({ hash }) => hash))];
  const complete = new Set<string>();
  try {
    while (hashes.length > 0) {
      const asked = hashes.splice(0, ASKED_HASHES_MAX);
      const statuses = await exchange.ask?.(peerId, asked);
      for (const [index, hash] of asked.entries()) if (statuses?.[index]?.kind === "complete") complete.add(hash);
    }
  } catch (cause) {
    if (AspenError.isCode(cause, "unsupported")) {
      throw new AspenError("unsupported", "the peer takes no large values: give it a BlobExchange", { cause });
    }
    if (!(cause instanceof AspenError && cause.retryable)) throw cause;
  }
  return complete;
}
