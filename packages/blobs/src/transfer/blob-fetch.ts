/**
 * Fetches one blob from several providers (peers that have it) at once.
 *
 * A provider could lie about the size, so nothing is allocated before the size is proved (WX4). Each provider therefore
 * first sends the blob's last 16 KiB group, whose hash path proves the size. The first proof creates the partial blob,
 * and `WindowPlan` then divides the missing groups among the providers. Every frame is verified before it is written
 * (WX3), and a fetch that ends early leaves a valid partial blob (WX5). The ids refer to SPEC.md.
 */
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import { GROUP_BYTES } from "../blake3/blake3.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import { resolveRange, type RequestedRange } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import type { BlobStore } from "../store/blob-store.ts";
import type { IncomingBlob } from "../store/incoming-blob.ts";
import { groupCountOf } from "../tree/geometry.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import type { VerifiedFrame } from "../tree/slice-verifier.ts";
import type { ProviderLink } from "./provider-link.ts";
import type { Provider } from "./provider.ts";
import { WindowPlan, type Window } from "./window-plan.ts";

/** One more provider is asked after each such interval, as long as the earlier ones have not delivered the blob. */
const JOIN_DELAY_MS = 200;
/** A provider that lacks the blob is asked again after this time, while others deliver it. */
const ABSENCE_MS = 500;

export interface BlobFetchInit {
  readonly store: BlobStore;
  readonly clock: Clock;
  readonly hash: BlobHash;
  /** The byte ranges to fetch, or `undefined` for the whole blob. */
  readonly ranges: readonly RequestedRange[] | undefined;
  /**
   * Where to begin, as a fraction of the blob's size. It differs between receivers, so that they can serve each other.
   */
  readonly firstShare: number;
  /** Stores a blob of at most 16 KiB, which arrives in one piece and needs no partial file. */
  readonly addSmall: (content: Uint8Array) => Promise<unknown>;
  readonly onSize: (byteLength: number, presentBytes: number) => void;
  readonly onReceived: (byteLength: number) => void;
}

interface Reception {
  readonly incoming: IncomingBlob;
  readonly plan: WindowPlan;
}

export class BlobFetch {
  readonly #init: BlobFetchInit;
  #reception: Promise<Reception> | undefined;
  /** The whole content of a blob of at most 16 KiB. It arrives with the proof of the size, so no more is fetched. */
  #small: Uint8Array | undefined;
  /** Whether the content was added to the store in another way in the meantime. */
  #isAdded = false;
  /** A local failure, such as a full disk, which ends the fetch because no other provider can fix it. */
  #fault: { readonly error: unknown } | undefined;
  /** Resolves when one provider is not enough: the blob is large, or a provider has failed. */
  readonly #needsMore = Promise.withResolvers<void>();
  /** Resolves when no provider is needed any more. Some may still be dialled, or be waiting for their next attempt. */
  readonly #over = Promise.withResolvers<void>();
  /** Resolves when a provider has begun to deliver the blob, or none is left that could, or the fetch is over. */
  readonly #begun = Promise.withResolvers<void>();
  /** How many providers may still deliver the blob. The others have finished, failed, or said that they lack it. */
  #candidateCount = 0;
  /** When the fetch last made progress by receiving missing content. */
  #progressAtMs = 0;

  constructor(init: BlobFetchInit) {
    this.#init = init;
    void this.#over.promise.then(() => this.#begun.resolve());
  }

  /**
   * Runs the fetch. Resolves when the content is durable, or has been passed to `addSmall`.
   * @throws AspenError `unavailable` if no provider has the rest
   */
  async run(providers: readonly Provider[]): Promise<void> {
    const { store, hash, addSmall } = this.#init;
    this.#candidateCount = providers.length;
    const joined = Promise.all(providers.map((provider, position) => this.#join(provider, position)));
    await Promise.race([joined, this.#over.promise]);
    const reception = await this.#reception?.catch(() => undefined);
    if (reception !== undefined) await store.endReceiving(reception.incoming);
    if (this.#fault !== undefined) throw this.#fault.error;
    if (this.#small !== undefined) await addSmall(this.#small);
    else if (!this.#isAdded && reception?.plan.isOver !== true) throw missingError(hash, providers);
  }

  /** Ends the fetch with this error. What has arrived stays as a partial blob. */
  cancel(error: AspenError): void {
    this.#fail(error);
    this.#reception?.then(({ plan }) => plan.end()).catch(() => {});
  }

  #fail(error: unknown): void {
    this.#fault ??= { error };
    this.#needsMore.resolve();
    this.#over.resolve();
  }

  /** Fetches from one provider. All but the first start after a delay, so that a small blob comes from only one. */
  async #join(provider: Provider, position: number): Promise<void> {
    if (position > 0) await waitAtMost(this.#init.clock, position * JOIN_DELAY_MS, this.#needsMore.promise);
    await this.#useUntilDone(provider);
    this.#needsMore.resolve();
    this.#dropCandidate();
  }

  #dropCandidate(): void {
    this.#candidateCount -= 1;
    if (this.#candidateCount === 0) this.#begun.resolve();
  }

  /**
   * Decides whether to ask a provider again that lacks the blob, since it may be receiving the blob too. Returns true
   * after a pause if other providers are making progress.
   */
  async #mayAppear(): Promise<boolean> {
    this.#dropCandidate();
    await this.#begun.promise;
    this.#candidateCount += 1;
    if (this.#reception === undefined || !this.#hasProgress()) return false;
    await sleep(this.#init.clock, ABSENCE_MS);
    return true;
  }

  #hasProgress(): boolean {
    return this.#init.clock.nowMs() - this.#progressAtMs < limits.silenceMaxMs;
  }

  async #useUntilDone(provider: Provider): Promise<void> {
    while (!provider.isGivenUp && !(await this.#isDone())) {
      try {
        const link = await provider.link();
        await this.#prove(provider, link);
        await this.#pull(provider, link);
      } catch (error) {
        if (await this.#isDone()) return;
        this.#needsMore.resolve();
        if (AspenError.isCode(error, "not_found") && (await this.#mayAppear())) continue;
        await provider.onFailure(error);
      }
    }
  }

  async #isDone(): Promise<boolean> {
    if (this.#small !== undefined || this.#isAdded || this.#fault !== undefined) return true;
    const reception = await this.#reception?.catch(() => undefined);
    return reception !== undefined && reception.plan.isOver;
  }

  async #prove(provider: Provider, link: ProviderLink): Promise<void> {
    const frames: VerifiedFrame[] = [];
    let byteLength = 0;
    const request = { hash: this.#init.hash, ranges: new GroupRanges(), withLast: true };
    const parts = await link.request(request, (frame, claimedBytes) => {
      byteLength = claimedBytes;
      frames.push(frame);
      return Promise.resolve();
    });
    for (const frame of frames) provider.count(frame);
    if (frames.some(({ wrongGroups }) => wrongGroups.length > 0)) {
      // The provider's size or content is wrong. The error is retryable, because the content may be right next time.
      throw new AspenError("corrupt", `it claims ${byteLength} bytes and does not prove them`, { retryable: true });
    }
    if (frames.length === 0) throw new AspenError("not_found", "it has only a part of the blob, without its end");
    if (groupCountOf(byteLength) === 1) {
      const [group] = frames.flatMap(({ groups }) => groups);
      this.#small ??= group?.bytes;
      this.#init.onReceived(byteLength);
      this.#over.resolve();
      return;
    }
    if (this.#init.store.status(this.#init.hash).kind === "complete") {
      this.#isAdded = true;
      this.#over.resolve();
      return;
    }
    const { plan } = await this.#begin(byteLength, frames);
    plan.setParts(provider.peerId, parts);
  }

  /**
   * Creates the partial blob at the first proof of its size. Later proofs show the same size, as the hash covers it.
   */
  async #begin(byteLength: number, frames: readonly VerifiedFrame[]): Promise<Reception> {
    const { store, clock, hash, ranges, firstShare, onSize, onReceived } = this.#init;
    this.#reception ??= (async () => {
      this.#progressAtMs = clock.nowMs();
      const wanted = groupsOf(ranges ?? [{}], byteLength);
      const incoming = await store.receive(hash, byteLength);
      const groupCount = groupCountOf(byteLength);
      incoming.expect({ start: groupCount - 1, end: groupCount });
      const knownBytes = incoming.presentBytes;
      onSize(byteLength, knownBytes);
      for (const frame of frames) await incoming.write(frame);
      onReceived(incoming.presentBytes - knownBytes);
      if (groupCount > limits.windowGroups) this.#needsMore.resolve();
      const { windowGroups } = limits;
      const firstGroup = Math.floor(firstShare * groupCount);
      const plan = new WindowPlan({ clock, present: incoming.present, wanted, windowGroups, firstGroup });
      void plan.over.then(() => this.#over.resolve());
      return { incoming, plan };
    })();
    this.#begun.resolve();
    return await this.#reception.catch((error: unknown) => {
      this.#fail(error);
      throw error;
    });
  }

  async #pull(provider: Provider, link: ProviderLink): Promise<void> {
    const reception = await this.#reception;
    if (reception === undefined) return;
    const { plan } = reception;
    let owedWindows = 0;
    const pullWindows = async (): Promise<void> => {
      for (;;) {
        const window = await plan.take(provider.peerId);
        if (window === undefined) return;
        owedWindows += 1;
        await this.#fetchWindow(provider, link, reception, window).finally(() => {
          owedWindows -= 1;
          plan.finish(provider.peerId, window);
        });
      }
    };
    const pulls = Promise.all(Array.from({ length: limits.windowsPerProviderMax }, pullWindows));
    // Stop waiting when the blob is complete, even if this provider still owes responses that others have delivered.
    const over = plan.over.then(() => "over" as const);
    if ((await Promise.race([pulls, over])) !== "over") return;
    provider.isSlow ||= owedWindows > 0;
    pulls.catch(() => {});
  }

  async #fetchWindow(provider: Provider, link: ProviderLink, reception: Reception, window: Window): Promise<void> {
    const { incoming, plan } = reception;
    const { hash, clock, onReceived } = this.#init;
    incoming.expect(window);
    const parts = await link.request({ hash, ranges: GroupRanges.of(window), withLast: false }, async (frame) => {
      provider.count(frame);
      if (plan.isOver) return;
      const groups = frame.groups.filter(({ group }) => !incoming.present.covers({ start: group, end: group + 1 }));
      const receivedBytes = groups.reduce((byteLength, { bytes }) => byteLength + bytes.byteLength, 0);
      try {
        await incoming.write({ ...frame, groups });
      } catch (error) {
        this.#fail(error);
        plan.end();
      }
      if (receivedBytes > 0) this.#progressAtMs = clock.nowMs();
      onReceived(receivedBytes);
    });
    plan.setParts(provider.peerId, parts);
    if (parts === undefined || this.#hasProgress()) return;
    const error = new AspenError("unavailable", "it has only a part of the blob, and receives no more");
    provider.giveUp("failed", error);
    throw error;
  }
}

/** @throws AspenError `invalid_request` if a range is not inside the blob */
function groupsOf(ranges: readonly RequestedRange[], byteLength: number): GroupRanges {
  const groups = new GroupRanges();
  for (const range of ranges) {
    const { start, end } = resolveRange(range, byteLength);
    groups.add({ start: Math.floor(start / GROUP_BYTES), end: Math.ceil(end / GROUP_BYTES) });
  }
  return groups;
}

function missingError(hash: BlobHash, providers: readonly Provider[]): AspenError {
  const reasons = providers.map((provider) => {
    const { peerId, reason } = provider.report();
    return `${peerId}: ${reason ?? "it has no more"}`;
  });
  return new AspenError("unavailable", `no provider has the rest of blob ${hash}. ${reasons.join("; ")}`);
}
