import type {
  LogIndex,
  NodeId,
  PeerId,
  SnapshotMeta,
  SnapshotSink,
  StateMachine,
  StorageFault,
  Term,
  TransportStream,
} from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { Token } from "../../core/event.ts";
import {
  decodeOffer,
  encodeAnswer,
  encodeReport,
  REPAIR_TERM,
  type SnapshotReport,
} from "../../wire/snapshot-codec.ts";
import { limits } from "../limits.ts";
import type { RaftNodeDeps } from "../raft-node-options.ts";
import { StallGuard } from "./stall-guard.ts";
import type { StateRepair } from "./state-repair.ts";

export interface SnapshotDecision {
  readonly term: Term;
  readonly isWanted: boolean;
  readonly matched: LogIndex;
}

export interface SnapshotReceiverDeps {
  readonly stateMachine: StateMachine<unknown>;
  readonly room?: { admitSnapshot(byteLength: number): Promise<void> } | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly background: NonNullable<RaftNodeDeps<unknown>["background"]>;
  readonly nodeIdOf: (peerId: PeerId) => NodeId | undefined;
  readonly nextToken: () => Token;
  /** Passes the offer to the core, which answers through `decide`. */
  readonly onOffer: (token: Token, from: NodeId, term: Term, meta: SnapshotMeta) => void;
  /** Runs a task while no entry is being applied. */
  readonly exclusive: <Value>(task: () => Promise<Value>) => Promise<Value>;
  readonly onInstalled: (meta: SnapshotMeta) => void;
  readonly repair: Pick<StateRepair, "isWanted" | "canInstall">;
  /** Called when a snapshot that this node has requested for a repair has replaced its state. */
  readonly onRepaired: (meta: SnapshotMeta) => void;
  readonly onFault: (fault: StorageFault) => void;
}

/** Receives snapshots, one at a time. A newer offer replaces the current transfer. */
export class SnapshotReceiver {
  readonly #deps: SnapshotReceiverDeps;
  readonly #offers = new Map<Token, (decision: SnapshotDecision) => void>();
  #current: TransportStream | undefined;
  /** Settles when the latest transfer has ended. Transfers run one at a time. */
  #lastTransfer: Promise<void> = Promise.resolve();

  constructor(deps: SnapshotReceiverDeps) {
    this.#deps = deps;
  }

  get isBusy(): boolean {
    return this.#current !== undefined;
  }

  decide(token: Token, decision: SnapshotDecision): void {
    this.#offers.get(token)?.(decision);
    this.#offers.delete(token);
  }

  async accept(stream: TransportStream): Promise<void> {
    const from = this.#deps.nodeIdOf(stream.peerId);
    if (from === undefined) throw new AspenError("forbidden", "not a member of this cluster");
    const { term, meta } = decodeOffer(stream.header);
    const isRepair = term === REPAIR_TERM;
    if (isRepair && !(await this.#deps.repair.isWanted(from, meta))) throw unwantedError(meta);
    const decision = isRepair ? { term, isWanted: true, matched: 0 } : await this.#ask(from, term, meta);
    if (!decision.isWanted) {
      await stream.write(encodeAnswer({ term: decision.term, offset: undefined, matched: decision.matched }));
      await stream.end();
      return;
    }
    await this.#deps.room?.admitSnapshot(meta.byteLength);
    this.#current?.abort(new AspenError("unavailable", "a newer snapshot replaces this one"));
    this.#current = stream;
    // This transfer starts only after the one that it replaces has closed its sink.
    const transfer = this.#lastTransfer.then(() => this.#receive(stream, meta, decision, isRepair ? from : undefined));
    this.#lastTransfer = transfer.catch(() => {});
    await transfer;
  }

  abort(): void {
    this.#current?.abort(new AspenError("shutting_down", "this node stops"));
  }

  #ask(from: NodeId, term: Term, meta: SnapshotMeta): Promise<SnapshotDecision> {
    const token = this.#deps.nextToken();
    return new Promise((resolve) => {
      this.#offers.set(token, resolve);
      this.#deps.onOffer(token, from, term, meta);
    });
  }

  async #receive(
    stream: TransportStream,
    meta: SnapshotMeta,
    decision: SnapshotDecision,
    repairSource: NodeId | undefined,
  ): Promise<void> {
    const guard = new StallGuard(this.#deps.clock, limits.snapshotStallMs, (error) => stream.abort(error));
    const sink = await this.#deps.stateMachine.receiveSnapshot(meta);
    try {
      await stream.write(encodeAnswer({ term: decision.term, offset: sink.receivedBytes, matched: decision.matched }));
      for await (const chunk of stream) {
        guard.touch();
        const outcome = await this.#deps.background.run(() => sink.write(chunk));
        if (outcome.kind === "fault") return this.#fail(stream, outcome.fault);
      }
      guard.end();
      const report = await this.#deps.exclusive(() => this.#install(meta, sink, repairSource));
      await stream.write(encodeReport(report));
      await stream.end();
    } finally {
      guard.end();
      if (this.#current === stream) this.#current = undefined;
      await sink.close();
    }
  }

  async #install(meta: SnapshotMeta, sink: SnapshotSink, repairSource: NodeId | undefined): Promise<SnapshotReport> {
    const { lastApplied } = this.#deps.stateMachine.appliedState;
    if (repairSource !== undefined) {
      if (!this.#deps.repair.canInstall(repairSource, meta)) throw unwantedError(meta);
    } else if (lastApplied.index >= meta.lastIncluded.index) {
      // The snapshot is not needed any more, because appends have brought this node beyond it during the transfer.
      return { isInstalled: true, matched: meta.lastIncluded.index, reason: "" };
    }
    const outcome = await sink.install();
    switch (outcome.kind) {
      case "installed":
        this.#deps.logger.log("info", "installed snapshot", { index: meta.lastIncluded.index });
        this.#deps.onInstalled(meta);
        if (repairSource !== undefined) this.#deps.onRepaired(meta);
        return { isInstalled: true, matched: meta.lastIncluded.index, reason: "" };
      case "rejected":
        this.#deps.logger.log("warn", "snapshot rejected", { reason: outcome.reason });
        return { isInstalled: false, matched: lastApplied.index, reason: outcome.reason };
      case "fault":
        this.#deps.onFault(outcome.fault);
        return { isInstalled: false, matched: lastApplied.index, reason: "storage fault" };
    }
  }

  #fail(stream: TransportStream, fault: StorageFault): void {
    stream.abort(new AspenError("unavailable", "storage fault"));
    this.#deps.onFault(fault);
  }
}

function unwantedError({ lastIncluded }: SnapshotMeta): AspenError {
  return new AspenError("unavailable", `this node cannot use a snapshot at index ${lastIncluded.index} now`);
}
