import type {
  ChangePage,
  CommandResult,
  KeyDeadline,
  KeyValueEntry,
  KeyValueStateMachine,
  LeaseId,
  LeaseKeys,
  Revision,
  ScanPage,
  ScanQuery,
  StoredLease,
} from "@aspenjs/kv";
import { AllLeases, scanTable, type KeyBounds, type SavedLease } from "@aspenjs/kv-rules";
import type {
  AppliedState,
  ApplyOutcome,
  FlushOutcome,
  LogEntry,
  SnapshotMeta,
  SnapshotSink,
  SnapshotSource,
  StorageFault,
  TakeSnapshotOutcome,
} from "@aspenjs/ports";
import { anExactObject, optional, withMethods } from "@aspenjs/runtime/internal";
import { checkedMachine } from "../checked/checked-machine.ts";
import { decodeEntries } from "../decoded-entry.ts";
import { scanSystem } from "../scan-system.ts";
import { Blake3 } from "../snapshots/blake3.ts";
import { isSameSnapshot } from "../snapshots/snapshot-meta.ts";
import { storageFaultError } from "../storage-fault-error.ts";
import { MemorySnapshotSink, MemorySnapshotSource } from "./memory-snapshots.ts";
import { MemoryStateDisk, type MemoryContents } from "./memory-state-disk.ts";

/** Lets a machine continue from the disk of an earlier one, as after a restart. */
export interface MemoryStateMachineOptions {
  /** The disk of an earlier machine, which was closed or killed or lost its power. */
  readonly disk?: MemoryStateDisk;
  /**
   * The caller is Aspen's own node, which passes only valid calls and changes no entry or result. The machine then neither
   * checks types nor copies.
   * @internal
   */
  readonly isCallerTrusted?: boolean;
}

const CLOSED: StorageFault = { code: "closed", message: "the state machine is closed" };

const checkOptions = anExactObject({ disk: optional(withMethods("a MemoryStateDisk", "kill", "cutPower")) }, [
  "isCallerTrusted",
  "dataDirectory",
  "logger",
]);

/** Creates a state machine that keeps its state in memory, for tests and simulations. */
export function createMemoryStateMachine(options: MemoryStateMachineOptions = {}): KeyValueStateMachine {
  checkOptions(options, "options");
  const machine = new MemoryStateMachine(options.disk ?? new MemoryStateDisk());
  return options.isCallerTrusted === true ? machine : checkedMachine(machine);
}

class MemoryStateMachine implements KeyValueStateMachine {
  readonly appliesBatches = true;
  readonly #disk: MemoryStateDisk;
  readonly #generation: number;
  #fault: StorageFault | undefined;

  constructor(disk: MemoryStateDisk) {
    disk.kill();
    this.#disk = disk;
    this.#generation = disk.generation;
  }

  get appliedState(): AppliedState {
    const { lastApplied, membership } = this.#disk.contents.state;
    return { lastApplied, membership };
  }

  get revision(): Revision {
    return this.#disk.contents.state.revision;
  }

  get logTimeMs(): number {
    return this.#disk.contents.state.logTimeMs;
  }

  get firstRevision(): Revision {
    return this.#disk.contents.state.history.firstRevision;
  }

  get latestSnapshot(): SnapshotMeta | undefined {
    return this.#disk.snapshot?.meta;
  }

  async apply(entries: readonly LogEntry[]): Promise<ApplyOutcome<CommandResult>> {
    const fault = this.#writeFault();
    if (fault !== undefined) return { kind: "fault", fault };
    const decoded = decodeEntries(entries);
    if (decoded.kind === "fault") return this.#fail(decoded.fault);
    const { state, table } = this.#disk.contents;
    return { kind: "applied", results: decoded.entries.map((entry) => state.apply(entry, table)) };
  }

  async flush(): Promise<FlushOutcome> {
    const fault = this.#writeFault();
    if (fault !== undefined) return { kind: "fault", fault };
    this.#disk.flush();
    return { kind: "flushed", durable: this.appliedState.lastApplied };
  }

  /**
   * Reports how far the state is durable. There is nothing to sync, because only `flush` stores entries in this
   * backend.
   */
  async sync(): Promise<FlushOutcome> {
    const fault = this.#writeFault();
    return fault === undefined ? { kind: "flushed", durable: this.#disk.durableThrough } : { kind: "fault", fault };
  }

  get(key: string): KeyValueEntry | undefined {
    const { state, table } = this.#readable();
    return state.keysIn(table).get(key);
  }

  scan(query: ScanQuery): ScanPage {
    const { state, table } = this.#readable();
    return scanTable(state.keysIn(table, query.logTimeMs), query);
  }

  firstDeadlines(countMax: number, byMs: number): readonly KeyDeadline[] {
    return this.#readable().table.firstDeadlines(countMax, byMs);
  }

  scanSystem(bounds: KeyBounds, limit: number): ScanPage {
    return scanSystem(this.#disk.contents.table, bounds, limit);
  }

  lease(leaseId: LeaseId): StoredLease | undefined {
    return this.#allLeases().status(leaseId);
  }

  /** @internal */
  savedLease(leaseId: LeaseId): SavedLease | undefined {
    return this.#allLeases().find(leaseId);
  }

  leases(after: LeaseId, limit: number): readonly StoredLease[] {
    return this.#readable().state.leases.page(after, limit);
  }

  leasesDueBy(logTimeMs: number, limit: number): readonly LeaseId[] {
    return this.#readable().state.leases.dueBy(logTimeMs, limit);
  }

  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys {
    const keyCount = this.#allLeases().keyCount(leaseId);
    return { keyCount, keys: this.#disk.contents.table.leaseKeys(leaseId, Math.min(limit, keyCount)) };
  }

  changesFrom(revision: Revision, bytesMax: number): ChangePage {
    this.#assertReadable();
    return this.#disk.contents.state.history.changesFrom(revision, bytesMax);
  }

  async checksum(): Promise<string> {
    this.#assertReadable();
    return this.#disk.checksum();
  }

  async takeSnapshot(): Promise<TakeSnapshotOutcome> {
    const fault = this.#writeFault();
    if (fault !== undefined) return { kind: "fault", fault };
    const { lastApplied: lastIncluded, membership } = this.appliedState;
    const bytes = this.#disk.bytes();
    this.#disk.flush();
    const meta = { lastIncluded, membership, byteLength: bytes.byteLength, digest: await Blake3.digestOf([bytes]) };
    const lateFault = this.#writeFault();
    if (lateFault !== undefined) return { kind: "fault", fault: lateFault };
    const latest = this.#disk.snapshot;
    // Keep the existing snapshot if a newer one was installed while this one was being hashed.
    if (latest === undefined || latest.meta.lastIncluded.index <= lastIncluded.index) {
      this.#disk.snapshot = { meta, bytes };
    }
    return { kind: "taken", meta };
  }

  async openSnapshot(): Promise<SnapshotSource | undefined> {
    this.#assertReadable();
    const { snapshot } = this.#disk;
    return snapshot === undefined ? undefined : new MemorySnapshotSource(snapshot);
  }

  async receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotSink> {
    const earlier = this.#disk.incoming;
    const incoming =
      earlier !== undefined && isSameSnapshot(earlier.meta, meta) ? earlier : { meta, chunks: [], receivedBytes: 0 };
    this.#disk.incoming = incoming;
    return new MemorySnapshotSink(incoming, this.#disk, () => this.#writeFault());
  }

  async close(): Promise<void> {
    this.#fault ??= CLOSED;
  }

  #allLeases(): AllLeases {
    const { state, table } = this.#readable();
    return new AllLeases(state.leases, table);
  }

  #readable(): MemoryContents {
    this.#assertReadable();
    return this.#disk.contents;
  }

  #writeFault(): StorageFault | undefined {
    if (this.#disk.generation !== this.#generation) return CLOSED;
    this.#fault ??= this.#disk.fault;
    return this.#fault;
  }

  #assertReadable(): void {
    const fault = this.#disk.generation === this.#generation ? this.#fault : CLOSED;
    if (fault !== undefined) throw storageFaultError(fault);
  }

  #fail(fault: StorageFault): { readonly kind: "fault"; readonly fault: StorageFault } {
    this.#fault = fault;
    return { kind: "fault", fault };
  }
}
