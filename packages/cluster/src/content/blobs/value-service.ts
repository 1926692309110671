/**
 * Moves content between clients and this node over `/aspen/values/1`.
 *
 * Invariants
 * KU1  A client waits at most `streamProgressMs` for a sign that the node is working for it.
 * KU2  The streams of one client, and those of all, are limited. Each holds a few pieces of content in memory at most.
 * KU3  Damaged content is never sent.
 */
import type { BlobStore, RequestedRange } from "@aspenjs/blobs";
import { GROUP_BYTES, GroupRanges, readSlice, SliceVerifier } from "@aspenjs/blobs/internal";
import { mustDecode } from "@aspenjs/codec/internal";
import type { PeerId, Transport, TransportStream, ValueBlob } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  BLOB_STREAMS,
  decodeBlobStreamRequest,
  encodeBlobStreamEvent,
  markSliceEvent,
  SLICE_EVENT_HEAD_BYTES,
  type BlobStreamRequest,
  type ReadBlobStream,
  type WriteBlobStream,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { freeBytes } from "@aspenjs/runtime/internal";
import type { ClientAccess } from "../../clients/client-access.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import { limits } from "../../limits.ts";
import type { BlobReplicas } from "./blob-replicas.ts";
import type { BlobsUnderWay } from "./blobs-under-way.ts";
import { sequenceError, type BlobClientTicket, type LargeValueGate } from "./large-value-gate.ts";
import type { LostValues } from "./lost-values.ts";
import { ValueUploads } from "./value-uploads.ts";

export interface ValueServiceDeps {
  readonly transport: Pick<Transport, "handle">;
  readonly store: BlobStore;
  readonly space?: SpaceGuard;
  readonly replicas: BlobReplicas;
  readonly underWay: BlobsUnderWay;
  readonly gate: LargeValueGate;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly bytesMax: number;
  readonly access: ClientAccess;
  readonly mayRead: (hash: string, ticket: BlobClientTicket) => Promise<boolean>;
  /** Requests a repair of the damage in these bytes of a blob. */
  readonly verify: (hash: string, range: RequestedRange) => Promise<void>;
  readonly lost: Pick<LostValues, "fetch" | "isNamed">;
}

const WORKING = encodeBlobStreamEvent({ kind: "working" });
/** How many groups (the 16 KiB units in which a blob is verified) go into one chunk of the stream: 256 KiB. */
const FRAME_GROUPS = 16;
/**
 * How many groups (16 KiB units of a blob) are read from the disk at once. The buffer has one group of extra room, for
 * the hashes that prove them.
 */
const READ_GROUPS = 2 * FRAME_GROUPS;
const READ_BYTES = (READ_GROUPS + 1) * GROUP_BYTES;
/**
 * When a damaged part of a blob is found, this many bytes from there on are verified, because neighbouring parts may be
 * damaged too.
 */
const DOUBTED_BYTES = 16 * 1_048_576;
/** During an upload, the free disk space is checked again each time that this many bytes have arrived. */
const CHECKED_BYTES = 64 * 1_048_576;

export class ValueService {
  readonly #deps: ValueServiceDeps;
  /** Each direction has its own count, so that slow uploads do not stop the reads of their client. */
  readonly #streamsOfPeers = { read: new Map<PeerId, number>(), write: new Map<PeerId, number>() };
  readonly #uploads: ValueUploads;
  #streamCount = 0;

  constructor(deps: ValueServiceDeps) {
    this.#deps = deps;
    this.#uploads = new ValueUploads({ ...deps, onReceived: (total, added) => this.#onReceived(total, added) });
    deps.transport.handle(PROTOCOL_IDS.values, { onStream: (stream) => this.#serve(stream) });
  }

  stop(): Promise<void> {
    return this.#uploads.stop();
  }

  async #serve(stream: TransportStream): Promise<void> {
    const request = decodeOrReject(stream.header);
    const ticket = this.#deps.access.authorizeStream(BLOB_STREAMS[request.kind], stream.peerId, request);
    const { peerId } = stream;
    const counts = this.#streamsOfPeers[request.kind];
    const streams = counts.get(peerId) ?? 0;
    if (streams >= limits.valueStreamsPerClientMax || this.#streamCount >= limits.valueStreamsMax) {
      throw new AspenError("resource_exhausted", "this node is at its limit of large-value transfers. Try again later");
    }
    counts.set(peerId, streams + 1);
    this.#streamCount += 1;
    const working = new WorkingSigns(stream, this.#deps.clock);
    try {
      if (request.kind === "read") await this.#read(stream, request, ticket, working);
      else await this.#write(stream, request, ticket, working);
    } catch (error) {
      // A read that fails with `corrupt` and no reason means that a file of the blob is missing or too short. That
      // starts a repair.
      if (request.kind !== "read" || !AspenError.isCode(error, "corrupt") || "reason" in error.details) throw error;
      await this.#deps.verify(request.blob.hash, {});
      throw repairingError(request.blob.hash);
    } finally {
      working.stop();
      this.#streamCount -= 1;
      const left = (counts.get(peerId) ?? 1) - 1;
      if (left === 0) counts.delete(peerId);
      else counts.set(peerId, left);
    }
    await stream.end();
  }

  async #read(
    stream: TransportStream,
    { blob, startGroup, endGroup }: ReadBlobStream,
    ticket: BlobClientTicket,
    working: WorkingSigns,
  ): Promise<void> {
    const { store, lost, mayRead } = this.#deps;
    const missing = () => new AspenError("not_found", `blob ${blob.hash} is not in this cluster, or was removed`);
    // A client that may not read the blob gets the same error as if the blob did not exist.
    if (!(await mayRead(blob.hash, ticket))) throw missing();
    try {
      await lost.fetch(blob, { keyPrefixes: ticket.keyPrefixes });
    } catch (error) {
      throw lost.isNamed(blob.hash) ? error : missing();
    }
    const content = await store.openContent(blob.hash);
    try {
      if (content.byteLength !== blob.byteLength) {
        throw new AspenError("invalid_request", `blob ${blob.hash} has ${content.byteLength} bytes`);
      }
      await working.pause();
      const groups = GroupRanges.of({ start: startGroup, end: endGroup });
      const verifier = new SliceVerifier(
        store.blake3,
        Uint8Array.from(Buffer.from(blob.hash, "hex")),
        blob.byteLength,
        groups,
      );
      const buffer = new Uint8Array(endGroup - startGroup > READ_GROUPS ? READ_BYTES : 0);
      const options = { frameGroups: FRAME_GROUPS, readGroups: READ_GROUPS, headBytes: SLICE_EVENT_HEAD_BYTES, buffer };
      for await (const frame of readSlice(content, groups, options)) {
        const [wrongGroup] = verifier.accept(frame.subarray(SLICE_EVENT_HEAD_BYTES))?.wrongGroups ?? [];
        if (wrongGroup !== undefined) await this.#onDamage(blob, wrongGroup);
        markSliceEvent(frame);
        // Once the write resolves, the transport has copied the frame, and its memory can be reused.
        await stream.write(frame);
      }
      freeBytes(buffer);
    } finally {
      await content.close();
    }
  }

  /**
   * Starts a repair and fails the read, because damaged content is never sent (KU3). The client continues on another
   * member, or on this one after the repair.
   */
  async #onDamage({ hash, byteLength }: ValueBlob, group: number): Promise<never> {
    const start = group * GROUP_BYTES;
    await this.#deps.verify(hash, { start, end: Math.min(byteLength, start + DOUBTED_BYTES) });
    throw repairingError(hash);
  }

  async #write(
    stream: TransportStream,
    { uploadId, byteLength, isDirectory }: WriteBlobStream,
    ticket: BlobClientTicket,
    working: WorkingSigns,
  ): Promise<void> {
    const { replicas, underWay, gate } = this.#deps;
    if (byteLength !== undefined) this.#assertSize(byteLength);
    if (isDirectory && ticket.keyPrefixes.length > 0) throw sequenceError();
    await gate.assertUnderstood();
    await replicas.assertRoom(byteLength ?? 0);
    await this.#deps.space?.content.assertRoomForValue(byteLength ?? 0);
    const upload = this.#uploads.open(`${ticket.id} ${Buffer.from(uploadId).toString("hex")}`, isDirectory);
    let isStored = false;
    try {
      const blob = await upload.receive(stream, (receivedBytes) =>
        stream.write(encodeBlobStreamEvent({ kind: "received", byteLength: receivedBytes })),
      );
      underWay.keep(blob, ticket.id);
      await replicas.spread(blob, ticket.id);
      await working.pause();
      await stream.write(encodeBlobStreamEvent({ kind: "stored", blob }));
      isStored = true;
    } finally {
      if (isStored) upload.end();
      else upload.release(stream);
    }
  }

  async #onReceived(receivedBytes: number, addedBytes: number): Promise<void> {
    this.#assertSize(receivedBytes);
    const checks = Math.floor(receivedBytes / CHECKED_BYTES) - Math.floor((receivedBytes - addedBytes) / CHECKED_BYTES);
    if (checks > 0) await this.#deps.replicas.assertRoom(0);
  }

  #assertSize(byteLength: number): void {
    const { bytesMax } = this.#deps;
    if (byteLength <= bytesMax) return;
    throw new AspenError("value_too_large", `the value has more than the ${bytesMax} bytes that this cluster stores`, {
      details: { size: byteLength, max: bytesMax },
    });
  }
}

/**
 * Sends the client a heartbeat every `streamProgressMs`, so that it knows that the node is still working on its request
 * (KU1).
 */
class WorkingSigns {
  readonly #stream: TransportStream;
  readonly #clock: Clock;
  #cancelTimer: () => void = () => {};
  #writing: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(stream: TransportStream, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
    this.#plan();
  }

  /** Stops the heartbeats, and resolves when the last one is written, so that the stream is free for other chunks. */
  async pause(): Promise<void> {
    this.stop();
    await this.#writing;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  #plan(): void {
    this.#cancelTimer = this.#clock.setTimer(limits.streamProgressMs, () => {
      // A failed heartbeat is ignored, because the service gets the same error when it next uses the stream.
      this.#writing = this.#stream.write(WORKING).catch(() => {});
      void this.#writing.then(() => {
        if (!this.#isStopped) this.#plan();
      });
    });
  }
}

function repairingError(hash: string): AspenError {
  return new AspenError("unavailable", `the copy of blob ${hash} on this node is damaged, and is being repaired`);
}

function decodeOrReject(header: Uint8Array): BlobStreamRequest {
  return mustDecode(
    decodeBlobStreamRequest,
    header,
    "invalid_request",
    (why) => `not a header of this protocol: ${why}`,
  );
}
