import { Buffer } from "node:buffer";
import type { KeyValueEntry } from "@aspenjs/kv";
import { MemoryTable } from "@aspenjs/kv-rules";
import type { LogId, SnapshotMeta, StorageFault } from "@aspenjs/ports";
import { anObject, optional } from "@aspenjs/runtime/internal";
import { checkBytes, checkStateLimits, checkText } from "../checked/arguments.ts";
import { savedStateOf, type BootstrapState } from "../bootstrap-state.ts";
import { canonicalChunks, readCanonicalState, type CanonicalState } from "../snapshots/canonical-state.ts";
import type { StateLimits } from "../limits.ts";
import { ReplicaState } from "../replica-state.ts";
import { stateChecksum, type RowDigests } from "../snapshots/state-checksum.ts";

const checkFault = optional(anObject({ code: checkText, message: checkText }));

/** The state after the last `apply`, flushed or not. */
export interface MemoryContents {
  readonly table: MemoryTable;
  readonly state: ReplicaState;
}

export interface MemorySnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: Uint8Array;
}

export interface MemoryIncoming {
  readonly meta: SnapshotMeta;
  readonly chunks: Uint8Array[];
  receivedBytes: number;
}

/**
 * The disk of a memory state machine. It outlives the machine, as a disk outlives its process. When another machine is
 * opened on it, and after `kill` and `cutPower`, the earlier machine is closed.
 */
export class MemoryStateDisk {
  readonly #limits: StateLimits | undefined;
  readonly #digests: RowDigests = new WeakMap();
  #contents: MemoryContents;
  /** The state at the last flush, which is what survives a simulated power cut. It is encoded only at that cut. */
  #durable: CanonicalState;
  #generation = 0;
  #fault: StorageFault | undefined;
  /** The latest snapshot and, in the next field, a partly received one. The state machine reads and sets both. */
  snapshot: MemorySnapshot | undefined;
  incoming: MemoryIncoming | undefined;

  /** @param limits smaller limits for tests and simulations. All replicas must have the same limits. */
  constructor(limits?: StateLimits) {
    checkStateLimits(limits, "limits");
    this.#limits = limits;
    this.#contents = { table: new MemoryTable(), state: new ReplicaState(undefined, [], limits) };
    this.#durable = heldIn(this.#contents);
  }

  /** Simulates a killed process on a system that keeps running: everything that was applied survives. */
  kill(): void {
    this.#generation += 1;
    this.#contents = this.#contentsOf(this.bytes());
  }

  /** Simulates a power cut, which loses everything that was not flushed, and any partly received snapshot. */
  cutPower(): void {
    this.#generation += 1;
    this.#contents = this.#contentsOf(bytesOf(this.#durable));
    this.incoming = undefined;
  }

  /** Makes every write fail with this fault. `undefined` repairs the disk for the next state machine that opens it. */
  fail(fault: StorageFault | undefined): void {
    checkFault(fault, "fault");
    this.#fault = fault;
  }

  get contents(): MemoryContents {
    return this.#contents;
  }

  get fault(): StorageFault | undefined {
    return this.#fault;
  }

  get generation(): number {
    return this.#generation;
  }

  /** The last log entry whose effect would survive a power cut. */
  get durableThrough(): LogId {
    return { ...this.#durable.state.lastApplied };
  }

  bytes(): Uint8Array {
    return bytesOf(heldIn(this.#contents));
  }

  /** The checksum of the state at the time of the call, even if more is applied while it is hashed. */
  checksum(): Promise<string> {
    const { entries, state } = heldIn(this.#contents);
    return stateChecksum(entries, state, this.#digests);
  }

  /** Makes everything that was applied durable. */
  flush(): void {
    this.#durable = heldIn(this.#contents);
  }

  /** Replaces the whole state with the state in a snapshot, durably. @throws DecodeError */
  replace(bytes: Uint8Array): void {
    checkBytes(bytes, "bytes");
    this.#contents = this.#contentsOf(bytes);
    this.#durable = heldIn(this.#contents);
  }

  /** Replaces the content of the disk with the state of a new cluster, as a restore does. @internal */
  found(entries: readonly KeyValueEntry[], state: BootstrapState): void {
    this.replace(bytesOf({ entries, state: savedStateOf(state) }));
    this.snapshot = undefined;
    this.incoming = undefined;
  }

  #contentsOf(bytes: Uint8Array): MemoryContents {
    const { entries, state } = readCanonicalState(bytes);
    const table = new MemoryTable(entries);
    return { table, state: new ReplicaState(state, table.leaseKeyCounts(), this.#limits) };
  }
}

/**
 * Captures the current state. Later writes do not alter the result, because the table replaces entries and never
 * mutates them.
 */
function heldIn({ table, state }: MemoryContents): CanonicalState {
  return { entries: table.heldEntries(), state: state.saved() };
}

function bytesOf({ entries, state }: CanonicalState): Uint8Array {
  const bytes = Buffer.concat([...canonicalChunks(entries, state)]);
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
