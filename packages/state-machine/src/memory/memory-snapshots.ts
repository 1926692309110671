import { Buffer } from "node:buffer";
import type {
  SnapshotInstallOutcome,
  SnapshotMeta,
  SnapshotReadOutcome,
  SnapshotReader,
  SnapshotSink,
  SnapshotSource,
  StorageFault,
  StorageOutcome,
} from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError } from "@aspenjs/codec";
import { stateMachineLimits } from "../limits.ts";
import { Blake3 } from "../snapshots/blake3.ts";
import { readCanonicalState } from "../snapshots/canonical-state.ts";
import { isSameSnapshot, snapshotOrderProblem } from "../snapshots/snapshot-meta.ts";
import { memorySnapshotReader } from "./memory-snapshot-reader.ts";
import type { MemoryIncoming, MemorySnapshot, MemoryStateDisk } from "./memory-state-disk.ts";

const SOURCE_CLOSED: StorageFault = { code: "closed", message: "the snapshot is closed" };
const SINK_CLOSED: StorageFault = { code: "closed", message: "the snapshot sink is closed" };

export class MemorySnapshotSource implements SnapshotSource {
  readonly meta: SnapshotMeta;
  readonly #bytes: Uint8Array;
  #isOpen = true;

  constructor(snapshot: MemorySnapshot) {
    this.meta = snapshot.meta;
    this.#bytes = snapshot.bytes;
  }

  async read(offset: number, length: number): Promise<SnapshotReadOutcome> {
    assert(offset >= 0 && offset <= this.meta.byteLength, "a read starts inside the snapshot");
    assert(length >= 0 && length <= stateMachineLimits.snapshotReadBytesMax, "a read is within its bound");
    if (!this.#isOpen) return { kind: "fault", fault: SOURCE_CLOSED };
    return { kind: "bytes", bytes: this.#bytes.slice(offset, offset + length) };
  }

  async openReader(): Promise<SnapshotReader> {
    return memorySnapshotReader(this.#bytes);
  }

  async close(): Promise<void> {
    this.#isOpen = false;
  }
}

/**
 * Receives a snapshot into memory. It is closed when its state machine closes, or begins to receive another snapshot.
 */
export class MemorySnapshotSink implements SnapshotSink {
  readonly meta: SnapshotMeta;
  readonly #incoming: MemoryIncoming;
  readonly #disk: MemoryStateDisk;
  readonly #machineFault: () => StorageFault | undefined;
  #isOpen = true;

  constructor(incoming: MemoryIncoming, disk: MemoryStateDisk, machineFault: () => StorageFault | undefined) {
    this.meta = incoming.meta;
    this.#incoming = incoming;
    this.#disk = disk;
    this.#machineFault = machineFault;
  }

  get receivedBytes(): number {
    return this.#incoming.receivedBytes;
  }

  async write(bytes: Uint8Array): Promise<StorageOutcome> {
    const fault = this.#fault();
    if (fault !== undefined) return { kind: "fault", fault };
    this.#incoming.receivedBytes += bytes.byteLength;
    // Bytes beyond the announced length are counted, not kept: `install` rejects the snapshot.
    if (this.#incoming.receivedBytes <= this.meta.byteLength) this.#incoming.chunks.push(bytes.slice());
    return STORAGE_DONE;
  }

  async install(): Promise<SnapshotInstallOutcome> {
    const bytes = new Uint8Array(Buffer.concat(this.#incoming.chunks));
    const digest = await Blake3.digestOf([bytes]);
    const fault = this.#fault();
    if (fault !== undefined) return { kind: "fault", fault };
    this.#isOpen = false;
    this.#disk.incoming = undefined;
    const reason = this.#problemOf(bytes, digest);
    if (reason !== undefined) return { kind: "rejected", reason };
    this.#disk.replace(bytes);
    this.#disk.snapshot = { meta: this.meta, bytes };
    return { kind: "installed" };
  }

  async close(): Promise<void> {
    this.#isOpen = false;
  }

  #problemOf(bytes: Uint8Array, digest: Uint8Array): string | undefined {
    const { receivedBytes } = this.#incoming;
    const { byteLength } = this.meta;
    if (receivedBytes !== byteLength) return `${receivedBytes} of ${byteLength} bytes were received`;
    if (Buffer.compare(digest, this.meta.digest) !== 0) return "its digest does not match";
    const orderProblem = snapshotOrderProblem(this.meta, this.#disk.contents.state.lastApplied);
    if (orderProblem !== undefined) return orderProblem;
    try {
      const { lastApplied, membership } = readCanonicalState(bytes).state;
      const held = { ...this.meta, lastIncluded: lastApplied, membership };
      return isSameSnapshot(held, this.meta) ? undefined : "it holds another state than its meta says";
    } catch (error) {
      if (error instanceof DecodeError) return `it cannot be decoded: ${error.message}`;
      throw error;
    }
  }

  #fault(): StorageFault | undefined {
    return this.#isOpen && this.#disk.incoming === this.#incoming ? this.#machineFault() : SINK_CLOSED;
  }
}
