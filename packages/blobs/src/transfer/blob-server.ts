import { mustDecode } from "@aspenjs/codec/internal";
import type { PeerId, TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { GROUP_BYTES, PAIR_BYTES } from "../blake3/blake3.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { BlobStore, SharedContent } from "../store/blob-store.ts";
import { GroupRanges } from "../tree/group-ranges.ts";
import { readSlice, type FrameOptions } from "../tree/slice-encoder.ts";
import {
  decodeSliceRequest,
  encodeParts,
  encodeRefusal,
  selectedGroups,
  SLICE_HEAD_BYTES,
  writeSliceHead,
  type SliceRequest,
} from "./wire.ts";

/** The buffer size for the response to a usual request: its content, the hashes that prove it, and the frame headers. */
const WINDOW_BYTES = limits.windowGroups * (GROUP_BYTES + 2 * PAIR_BYTES + SLICE_HEAD_BYTES);

/** Decides whether a peer may read or push a blob. It is called for every request. */
export type BlobGate = (peerId: PeerId, hash: BlobHash) => boolean | Promise<boolean>;

/**
 * Sends blobs to peers, and responds to the requests of each stream in order. It sends only what the gate allows (WX1 of
 * SPEC.md), rejects malformed requests and too many streams (WX2), and also serves the verified parts of a partial blob
 * (WX6).
 */
export class BlobServer {
  readonly #store: Pick<BlobStore, "openShared">;
  readonly #mayRead: BlobGate;
  readonly #streamsOfPeers = new Map<PeerId, number>();
  #streamCount = 0;

  constructor(store: Pick<BlobStore, "openShared">, mayRead: BlobGate) {
    this.#store = store;
    this.#mayRead = mayRead;
  }

  async serve(stream: TransportStream): Promise<void> {
    const { peerId } = stream;
    const streams = this.#streamsOfPeers.get(peerId) ?? 0;
    if (streams >= limits.servedStreamsPerPeerMax || this.#streamCount >= limits.servedStreamsMax) {
      throw new AspenError("resource_exhausted", "this node is at its limit of blob transfers. Try again later");
    }
    this.#streamsOfPeers.set(peerId, streams + 1);
    this.#streamCount += 1;
    const contents = new RequestedContents(this.#store);
    try {
      const requests = stream[Symbol.asyncIterator]();
      // The next response is read from the disk while this one is sent.
      for (let response = await this.#readNext(peerId, requests, contents); response !== undefined;) {
        const next = this.#readNext(peerId, requests, contents);
        next.catch(() => {});
        await sendResponse(stream, response);
        response = await next;
      }
    } finally {
      this.#streamCount -= 1;
      const left = (this.#streamsOfPeers.get(peerId) ?? 1) - 1;
      if (left === 0) this.#streamsOfPeers.delete(peerId);
      else this.#streamsOfPeers.set(peerId, left);
      await contents.close();
    }
  }

  async #readNext(
    peerId: PeerId,
    requests: AsyncIterator<Uint8Array>,
    contents: RequestedContents,
  ): Promise<SliceResponse | undefined> {
    const next = await requests.next();
    if (next.done === true) return undefined;
    const request = decodeRequest(next.value);
    try {
      if (!(await this.#mayRead(peerId, request.hash))) {
        // A peer that may not read the blob must not learn whether this store has it.
        throw new AspenError("not_found", `blob ${request.hash} is not in this store`);
      }
      const shared = await contents.open(request.hash);
      const { byteLength } = shared.content;
      const parts = namedParts(shared.parts());
      const selected = selectedGroups(byteLength, request);
      if (selected.rangeCount === 0) throw new AspenError("invalid_request", "the request names no group of the blob");
      const head = parts === undefined ? undefined : encodeParts(byteLength, parts);
      const available = parts === undefined ? selected : selected.common(parts);
      const frames = readSlice(shared.content, available, contents.nextFrameOptions());
      return { kind: "slice", byteLength, head, first: await frames.next(), frames };
    } catch (error) {
      return { kind: "refusal", error: refusalFor(error) };
    }
  }
}

type SliceResponse =
  | { readonly kind: "refusal"; readonly error: AspenError }
  | {
      readonly kind: "slice";
      readonly byteLength: number;
      /** For a partial blob, a first frame that tells the peer which parts this store has. */
      readonly head: Uint8Array | undefined;
      readonly first: IteratorResult<Uint8Array, undefined>;
      readonly frames: AsyncGenerator<Uint8Array, undefined>;
    };

async function sendResponse(stream: TransportStream, response: SliceResponse): Promise<void> {
  if (response.kind === "refusal") return await stream.write(encodeRefusal(response.error));
  try {
    if (response.head !== undefined) await stream.write(response.head);
    for (let frame = response.first; frame.done !== true; frame = await response.frames.next()) {
      writeSliceHead(frame.value, response.byteLength);
      // Once the write resolves, the transport has copied the frame, and its memory can be reused.
      await stream.write(frame.value);
    }
  } catch (error) {
    await stream.write(encodeRefusal(refusalFor(error)));
  }
}

/** Limits the ranges to announce to `rangesMax`. The last ones are kept, because the end of a blob proves its size. */
function namedParts(parts: GroupRanges | undefined): GroupRanges | undefined {
  return parts && GroupRanges.of(...[...parts].slice(-limits.rangesMax));
}

/** Converts an error for a peer. Local failures become a generic error, because they may name files of this machine. */
function refusalFor(error: unknown): AspenError {
  if (!(error instanceof AspenError)) throw error;
  if (error.code === "not_found" || error.code === "invalid_request") return error;
  return new AspenError("unavailable", "the provider cannot read the blob");
}

function decodeRequest(bytes: Uint8Array): SliceRequest {
  return mustDecode(decodeSliceRequest, bytes, "invalid_request", (why) => `the request is malformed: ${why}`);
}

/**
 * Keeps the blobs of one stream's requests open. One response is read while the previous one is sent, so at most two
 * blobs are open. Most requests are for the same blob.
 */
class RequestedContents {
  readonly #store: Pick<BlobStore, "openShared">;
  readonly #buffers = [new Uint8Array(WINDOW_BYTES), new Uint8Array(WINDOW_BYTES)];
  readonly #open: { readonly hash: BlobHash; readonly shared: SharedContent }[] = [];
  #isClosed = false;

  constructor(store: Pick<BlobStore, "openShared">) {
    this.#store = store;
  }

  async open(hash: BlobHash): Promise<SharedContent> {
    const last = this.#open.at(-1);
    if (last?.hash === hash && !last.shared.isReplaced()) {
      // The previous response is for the same blob, so any blob that was opened before it is no longer in use.
      await this.#closeAllBut(1);
      return last.shared;
    }
    const shared = await this.#store.openShared(hash);
    this.#open.push({ hash, shared });
    await this.#closeAllBut(this.#isClosed ? 0 : 2);
    return shared;
  }

  /** Alternates between two buffers, so that reading a response does not overwrite the one that is being sent. */
  nextFrameOptions(): FrameOptions {
    const [buffer = new Uint8Array(0), other = buffer] = this.#buffers.splice(0);
    this.#buffers.push(other, buffer);
    return { frameGroups: limits.frameGroups, headBytes: SLICE_HEAD_BYTES, readGroups: limits.windowGroups, buffer };
  }

  /** Closes all open blobs. If a read that is still under way opens another, that one is closed at once. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#closeAllBut(0);
  }

  async #closeAllBut(count: number): Promise<void> {
    const unused = this.#open.splice(0, Math.max(0, this.#open.length - count));
    await Promise.all(unused.map(({ shared }) => shared.content.close()));
  }
}
