/**
 * Decides what may reach the disks of the cluster.
 *
 * Invariants
 * FS4  Commands that add no data may use the reserve. When the disk is about to be really full, they wait while the
 *      node reclaims space, and are rejected if that is not enough.
 * FS5  A node takes no entries and no snapshot that do not fit its disk, whatever the sender knows. It falls behind
 *      instead.
 * FS6  A full cluster takes what emptying it needs, within a bounded headroom: the keys of workers and locks, and
 *      writes that replace about as much as they add.
 * FS7  The leader deletes expired keys only as far as that leaves the floor free, on its own disk and on that of each
 *      member that responds.
 */
import type { BlobStore } from "@aspenjs/blobs";
import type { NodeSpace, WriteCommand } from "@aspenjs/kv";
import { addsData } from "@aspenjs/kv/internal";
import type { LogStore, NodeId, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { ContentSpace } from "./content-space.ts";
import { DeletionDebt, type Spare } from "./deletion-debt.ts";
import { Headroom } from "./headroom.ts";
import { MemberSpace, type MemberReading, type MemberSpaceDeps } from "./member-space.ts";
import { OwnSpace, type OwnReading, type OwnSpaceDeps } from "./own-space.ts";
import { costOfWrite, verdictOf, type Cost } from "./space-budget.ts";
import { SpaceLedger } from "./space-ledger.ts";
import { floorRefusal, mebibytes, spaceRefusal } from "./space-refusal.ts";
import { encodeSpaceReport } from "./space-report.ts";
import { growthOf, movedBytesMax, type StoredKeys } from "./write-growth.ts";

export interface SpaceGuardDeps
  extends Omit<MemberSpaceDeps, "ledger" | "transport">, Pick<OwnSpaceDeps, "config" | "logger"> {
  readonly stateMachine: OwnSpaceDeps["stateMachine"] & StoredKeys;
  /** Measures the disk. If it is left out, the guard admits everything, and sends no messages. */
  readonly measureDisk?: OwnSpaceDeps["measureDisk"] | undefined;
  readonly transport: Pick<Transport, "connectedPeers" | "request" | "handle">;
  readonly logStore: Pick<LogStore, "state" | "byteLength">;
  readonly blobStore?: Pick<BlobStore, "list" | "status"> | undefined;
}

interface Consensus {
  readonly view: { readonly role: string };
  compactLog(retainedBytes: number): Promise<void>;
}

const PERIOD_MS = 1_000;
/**
 * Besides once per period, disks are measured after this many written bytes and after a refusal, but at least
 * `REFRESH_MS_MIN` apart.
 */
const REFRESH_BYTES = 4 * 1_048_576;
const REFRESH_MS_MIN = 25;
/**
 * The bytes that each write takes besides its command, for the framing of its log entry and of its row in the state.
 */
const ENTRY_OVERHEAD_BYTES = 64;

export class SpaceGuard {
  readonly content: ContentSpace;
  readonly #deps: SpaceGuardDeps;
  readonly #ledger: SpaceLedger;
  readonly #own: OwnSpace | undefined;
  readonly #members: MemberSpace;
  readonly #deletions = new DeletionDebt();
  #measureDocuments: OwnSpaceDeps["measureDocuments"] = async () => undefined;
  #consensus: Consensus | undefined;
  #headroom: Headroom | undefined;
  #refreshedBytes = 0;
  #refreshedMs = -Infinity;
  /**
   * Whether another member has asked for this node's free space in the current period. Answering measures the disk, so
   * a follower can then skip its own periodic measurement.
   */
  #hasReported = false;
  #isRefreshDue = false;
  #isRunning = false;
  #isDropping = false;
  #cancelTimer: CancelTimer = () => {};

  constructor(deps: SpaceGuardDeps) {
    this.#deps = deps;
    const { measureDisk, transport } = deps;
    const ledger = new SpaceLedger(deps.logStore);
    const compactLog = async (bytes: number): Promise<void> => await this.#consensus?.compactLog(bytes);
    this.#ledger = ledger;
    this.#own =
      measureDisk &&
      new OwnSpace({ ...deps, measureDisk, ledger, compactLog, measureDocuments: () => this.#measureDocuments() });
    this.#members = new MemberSpace({ ...deps, ledger });
    this.content = new ContentSpace({
      ...deps,
      ledger,
      reading: () => this.#own?.reading,
      refusalOf: (here, elsewhere) => this.#refusalOf(here, elsewhere),
      refresh: async () => await this.#own?.refresh(),
      onCharged: () => this.#noteCharged(),
    });
    if (this.#own !== undefined) transport.handle(PROTOCOL_IDS.space, { onRequest: ({ body }) => this.#report(body) });
  }

  /**
   * Gives the guard the Raft node. It cannot be a constructor argument, because Raft needs the guard when it is
   * created.
   */
  attach(consensus: Consensus): void {
    this.#consensus = consensus;
  }

  /**
   * Sets the function that measures documents. It uses their index, because there may be too many files to look at
   * each.
   */
  countDocuments(measure: OwnSpaceDeps["measureDocuments"]): void {
    this.#measureDocuments = measure;
  }

  async start(): Promise<void> {
    if (this.#own === undefined) return;
    await this.#own.refresh();
    this.#isRunning = true;
    this.#plan(PERIOD_MS);
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#cancelTimer();
    await this.#own?.stop();
  }

  /** Measures the disk at once, after blobs were removed. */
  async recount(): Promise<void> {
    await this.#own?.recount();
  }

  async dataBytes(): Promise<number | undefined> {
    return await this.#own?.dataBytes();
  }

  describe(): NodeSpace | undefined {
    return this.#own?.reading?.space;
  }

  /**
   * Checks a command before it is proposed. It must fit every member (FS1), unless it adds no data (FS4) or helps to
   * empty a full cluster (FS6).
   * @throws AspenError `resource_exhausted`
   */
  admitWrite(command: WriteCommand, commandBytes: number): void {
    // Only the leader checks space. Another node rejects the write anyway, and names the leader.
    if (this.#own === undefined || this.#consensus?.view.role !== "leader") return;
    const byteLength = commandBytes + ENTRY_OVERHEAD_BYTES;
    let chargedBytes = byteLength + movedBytesMax(command);
    const cost = costOfWrite(chargedBytes);
    if (chargedBytes === byteLength && !addsData(command)) this.#assertAboveFloor(cost);
    else if (this.#refusalOf(cost, cost) === undefined) this.#headroom = undefined;
    else chargedBytes = this.#admitByGrowth(command, byteLength);
    this.#ledger.logBytes += chargedBytes;
    this.#noteCharged();
  }

  /**
   * Decides on a command that may not fit, by reading its keys to see how much it really adds. A full cluster still
   * takes the writes that emptying it needs (FS6).
   * @returns the bytes to charge
   */
  #admitByGrowth(command: WriteCommand, commandBytes: number): number {
    const { stateMachine, clock } = this.#deps;
    const growth = growthOf(command, stateMachine);
    const grownBytes = growth.upkeepBytes + growth.dataBytes;
    const byteLength = Math.max(commandBytes, grownBytes);
    const cost = costOfWrite(byteLength);
    const refusal = this.#refusalOf(cost, cost);
    if (refusal === undefined) return byteLength;
    this.#headroom ??= new Headroom(stateMachine.space, clock.nowMs());
    const isFreeing = grownBytes <= 0 && !addsData(command);
    const verdict = this.#headroom.take(growth, stateMachine.space, clock.nowMs());
    if (verdict === "reject" && !isFreeing) throw refusal;
    if (verdict === "retry") throw new AspenError(refusal.code, refusal.message, { details: refusal.details });
    this.#assertAboveFloor(cost);
    return byteLength;
  }

  #assertAboveFloor(cost: Cost): void {
    const refusal = this.#refusalAtFloor(cost);
    if (refusal !== undefined) throw refusal;
  }

  /**
   * Returns how many expired keys the leader may delete now (FS7). Call `chargeDeletions` when they are deleted.
   * @throws AspenError `resource_exhausted` if that is none
   */
  deletionsMax(keysPerEntry: number): number {
    const own = this.#own?.reading;
    const { purged } = this.#deps.logStore.state;
    // A member that waits for a snapshot gets no entries, and must not hold up deletions meanwhile.
    const members: Spare[] = [...this.#members.readings.values()].filter((read) => read.appliedIndex >= purged.index);
    if (own !== undefined) members.push({ spareBytes: this.#spareBytes(own), appliedIndex: own.appliedIndex });
    const { keyCount, isOutdated } = this.#deletions.roomIn(members, keysPerEntry);
    if (isOutdated) this.refreshSoon();
    if (keyCount > 0) return keyCount;
    throw new AspenError("resource_exhausted", "the disk of a member has no room for deletions now");
  }

  chargeDeletions(keyCount: number, entryCount: number): void {
    this.#deletions.charge(this.#deps.stateMachine.appliedState.lastApplied.index, keyCount, entryCount);
  }

  /** Whether the disk has room for log entries from the leader. If not, this node drops them and falls behind (FS5). */
  admitEntries(byteLength: number): boolean {
    if (this.#own === undefined) return true;
    // Reset the headroom, because another node leads now, and the keys may have any size when this one leads again.
    this.#headroom = undefined;
    const isDropping = this.#refusalAtFloor(costOfWrite(byteLength)) !== undefined;
    if (isDropping && !this.#isDropping) {
      this.#deps.logger.log("warn", "the disk has no room for log entries: this node falls behind until it has");
    }
    this.#isDropping = isDropping;
    if (isDropping) return false;
    this.#ledger.logBytes += byteLength;
    this.#noteCharged();
    return true;
  }

  /**
   * Rejects a snapshot that does not fit the disk (FS5). It needs twice its size, because it is stored, and then copied
   * next to the state that it replaces.
   * @throws AspenError `resource_exhausted`
   */
  async admitSnapshot(byteLength: number): Promise<void> {
    await this.#own?.refresh();
    const reading = this.#own?.reading;
    if (reading === undefined) return;
    const neededBytes = 2 * byteLength - Math.min(byteLength, reading.disk.incomingBytes);
    if (neededBytes <= this.#spareBytes(reading)) return;
    const sizes = `it needs ${mebibytes(neededBytes)}, and ${mebibytes(this.#spareBytes(reading))} are free`;
    const message = `node ${this.#deps.nodeId} has no room for a snapshot: ${sizes}. Give it more disk space, or delete keys`;
    throw new AspenError("resource_exhausted", message, { details: { limit: "reserve" }, retryable: false });
  }

  #spareBytes({ budget, mark }: OwnReading): number {
    return budget.spareBytes - this.#ledger.debtSince(mark).diskBytes;
  }

  #refusalAtFloor(cost: Cost): AspenError | undefined {
    const reading = this.#own?.reading;
    if (reading === undefined || cost.diskBytes <= this.#spareBytes(reading)) return undefined;
    this.refreshSoon();
    const { space, disk, budget, isReclaimed } = reading;
    const isFinal = space.status === "full" && cost.diskBytes > (isReclaimed ? budget.spareBytes : disk.availableBytes);
    if (isFinal) return floorRefusal(this.#deps.nodeId, disk.availableBytes);
    return spaceRefusal(this.#deps.nodeId, space, { kind: "retry", limit: "reserve" });
  }

  /**
   * Returns the error if a write does not fit this node or another member. A final refusal by any member takes
   * precedence over one that may be retried.
   */
  #refusalOf(here: Cost, elsewhere: Cost | undefined): AspenError | undefined {
    let refusal = this.#refusalBy(this.#deps.nodeId, this.#own?.reading, here);
    if (elsewhere !== undefined) {
      for (const [nodeId, reading] of this.#members.readings) {
        if (refusal?.retryable !== false) refusal = this.#refusalBy(nodeId, reading, elsewhere) ?? refusal;
      }
    }
    if (refusal?.retryable === true) this.refreshSoon();
    return refusal;
  }

  #refusalBy(nodeId: NodeId, reading: MemberReading | undefined, cost: Cost): AspenError | undefined {
    if (reading === undefined) return undefined;
    const verdict = verdictOf(reading.space, this.#ledger.debtSince(reading.mark), cost);
    return verdict.kind === "fits" ? undefined : spaceRefusal(nodeId, reading.space, verdict);
  }

  #noteCharged(): void {
    const { logBytes, fileBytes } = this.#ledger;
    if (logBytes + fileBytes - this.#refreshedBytes >= REFRESH_BYTES) this.refreshSoon();
  }

  /** Has all members measure their disks. */
  refreshSoon(): void {
    if (this.#isRefreshDue) return;
    this.#isRefreshDue = true;
    this.#plan(Math.max(0, this.#refreshedMs + REFRESH_MS_MIN - this.#deps.clock.nowMs()));
  }

  #plan(delayMs: number): void {
    if (!this.#isRunning) return;
    this.#cancelTimer();
    this.#cancelTimer = this.#deps.clock.setTimer(delayMs, () => this.#refresh());
  }

  #refresh(): void {
    // A follower judges only large values and documents by the figures of the others, so older ones do for it.
    const isUrgent = this.#isRefreshDue || this.#consensus?.view.role === "leader";
    const mustMeasure = isUrgent || !this.#hasReported;
    this.#isRefreshDue = false;
    this.#hasReported = false;
    this.#refreshedMs = this.#deps.clock.nowMs();
    this.#refreshedBytes = this.#ledger.logBytes + this.#ledger.fileBytes;
    this.#plan(PERIOD_MS);
    this.#members.refresh(isUrgent);
    if (mustMeasure) void this.#own?.refresh();
  }

  async #report(request: Uint8Array): Promise<Uint8Array> {
    this.#hasReported = true;
    await this.#own?.refresh();
    const reading = this.#own?.reading;
    if (reading === undefined) throw new AspenError("unavailable", "this node cannot measure its disk");
    return encodeSpaceReport(
      request.byteLength === 0 ? reading : { ...reading, spareBytes: reading.budget.spareBytes },
    );
  }
}
