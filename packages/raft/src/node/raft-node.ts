import type { LogId, LogIndex, Membership, NodeId, NodeMetrics, StorageFault } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { MembershipTarget } from "../core/event.ts";
import type { RaftView } from "../core/view.ts";
import { readCommittedEntries, type CommittedRead } from "./log/committed-log.ts";
import { describeNode } from "./metrics/node-metrics.ts";
import { assertCommandFits } from "./pending/command-size.ts";
import type { UnsealedCommand } from "./pending/proposal-queue.ts";
import type { ReadMode } from "./pending/read-table.ts";
import { raftOptionsProblem, resolveOptions, type RaftNodeDeps, type RaftNodeOptions } from "./raft-node-options.ts";
import { RaftShell } from "./raft-shell.ts";
import { recover } from "./recovery.ts";
import { loneDamageError, stuckStateError } from "./state-damage.ts";

type Failed = { readonly kind: "fault"; readonly fault: StorageFault };

/** Reads the stores, and creates the shell of a node. */
export async function openShell<Result>(
  deps: RaftNodeDeps<Result>,
  options: RaftNodeOptions,
): Promise<{ readonly kind: "opened"; readonly shell: RaftShell<Result> } | Failed> {
  const problem = raftOptionsProblem(options);
  assert(problem === undefined, problem ?? "options are sound");
  const recovery = await recover(deps.logStore, deps.stateMachine);
  if (recovery.kind === "fault") return recovery;
  return { kind: "opened", shell: new RaftShell(deps, resolveOptions(options), recovery.start) };
}

/** Like `createRaftNode`, for callers that never change what they have passed to the node or got from it. */
export async function createUncheckedNode<Result>(
  deps: RaftNodeDeps<Result>,
  options: RaftNodeOptions,
): Promise<{ readonly kind: "created"; readonly node: UncheckedNode<Result> } | Failed> {
  const opened = await openShell(deps, options);
  return opened.kind === "fault" ? opened : { kind: "created", node: new UncheckedNode(opened.shell) };
}

/**
 * The calls of a node, which `RaftShell` carries out. They trust their arguments, and share memory with the log and the
 * core. `RaftNode` adds the checks and copies for users.
 */
export class UncheckedNode<Result> {
  readonly #shell: RaftShell<Result>;
  /** Whether a snapshot is being received or installed. @internal */
  readonly isReceivingSnapshot = (): boolean => this.#shell.snapshots.receiver.isBusy;

  /** @internal */
  constructor(shell: RaftShell<Result>) {
    this.#shell = shell;
  }

  get view(): RaftView {
    return this.#shell.core.view;
  }

  start(): void {
    this.#shell.start();
  }

  /** Rejects waiting calls with `shutting_down`. Resolves when the ports are idle; does not close them. */
  stop(): Promise<void> {
    return this.#shell.stop();
  }

  /**
   * Proposes a command. Resolves with the state machine's result once the command is committed and applied here.
   * @throws AspenError `not_leader`, `resource_exhausted`, `unavailable` (details.outcome says whether it may have taken
   * effect), `shutting_down`, `invalid_request`, `value_too_large`
   */
  propose(command: Uint8Array | UnsealedCommand): Promise<Result> {
    try {
      this.assertApplying();
      assertCommandFits(command.byteLength);
      const token = this.#shell.nextToken();
      const result = this.#shell.proposals.add(token, command.byteLength);
      this.#shell.proposing.push(token, command);
      this.#shell.steps.schedule(1);
      // The cast is safe, because the state machine returns a result for every command.
      return result as Promise<Result>;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Resolves when local reads are linearizable with respect to this call. @throws AspenError as `propose` */
  readIndex(mode: ReadMode): Promise<void> {
    try {
      this.assertApplying();
      if (this.#shell.loneReads.admit(this.#shell.core.view, this.#shell.applier.applied)) return Promise.resolve();
      const ready = this.#shell.reads.add(mode);
      if (this.#shell.loneReads.mustYield) this.#shell.steps.scheduleAfterInput();
      else this.#shell.steps.schedule(1);
      return ready;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Bootstraps a cluster with this membership. @throws AspenError `already_initialized`, `invalid_request` */
  async bootstrap(membership: Membership): Promise<void> {
    this.#shell.assertRunning();
    const token = this.#shell.nextToken();
    const placed = this.#shell.proposals.add(token, 0);
    this.#shell.enqueue({ kind: "bootstrap", token, membership });
    await placed;
  }

  /** Resolves with the new membership when the change is committed, including its joint phase. */
  async changeMembership(target: MembershipTarget): Promise<Membership> {
    this.#shell.assertRunning();
    if (target.nodes.length > 1 && this.#shell.deps.stateMachine.damage?.isFinal) {
      throw loneDamageError("no node can join");
    }
    const token = this.#shell.nextToken();
    const placed = this.#shell.proposals.add(token, 0);
    const committed = new Promise<Membership>((resolve, reject) => {
      this.#shell.onPlaced.set(token, (logId) => {
        this.#shell.memberships.wait(logId.index).then(resolve, reject);
      });
      // The change fails if its first entry is refused or lost. Success needs the final membership too.
      placed.catch(reject);
    });
    this.#shell.enqueue({ kind: "changeMembership", token, target });
    return committed.finally(() => this.#shell.onPlaced.delete(token));
  }

  /**
   * Resolves with the new leader, which may not be the target.
   * @throws AspenError `unavailable` when the target did not take over, `invalid_request`, `not_leader`
   */
  async transferLeadership(target: NodeId | undefined): Promise<NodeId> {
    this.#shell.assertRunning();
    const transferred = this.#shell.transfers.add(target);
    this.#shell.steps.schedule(1);
    return transferred;
  }

  /** Compacts the log now, without a snapshot. Besides what followers still need, at most `retainedBytes` stay. */
  async compactLog(retainedBytes: number): Promise<void> {
    this.#shell.assertRunning();
    await this.#shell.compactor.flush(this.#shell.applier.applied, retainedBytes);
  }

  /** Writes a snapshot now, and compacts the log. */
  async takeSnapshot(): Promise<LogId> {
    this.#shell.assertRunning();
    const outcome = await this.#shell.deps.stateMachine.takeSnapshot();
    if (outcome.kind === "fault") {
      const { fault } = outcome;
      // A full disk fails only this call and not the node, because the state itself is unharmed.
      if (fault.code === "disk_full") throw new AspenError("disk_full", fault.message);
      const isDamaged = this.#shell.deps.stateMachine.damage !== undefined;
      if (!isDamaged) this.#shell.fail({ kind: "storage", fault });
      throw new AspenError(isDamaged ? "corrupt" : "internal", fault.message, { cause: fault });
    }
    await this.#shell.compactor.flush(this.#shell.applier.applied);
    return outcome.meta.lastIncluded;
  }

  /**
   * Replaces the state with a snapshot of `source` that includes at least the entry `indexMin`. The caller must know
   * that the state of `source` is correct. This node serves no reads or writes meanwhile, and keeps its log and vote.
   * @throws AspenError if the state was not replaced
   */
  async replaceState(source: NodeId, indexMin: LogIndex, signal: AbortSignal): Promise<void> {
    this.#shell.assertRunning();
    await this.#shell.snapshots.repair.replaceState(source, indexMin, signal);
  }

  /**
   * Entries from `fromIndex` on that are committed and applied on this node: as many as fit `bytesMax`, but at least one when
   * there is one. Empty when the index is not applied yet; the listener's `onApplied` tells when to read again.
   * @throws AspenError `shutting_down`, `internal` (the log cannot be read: the node has failed)
   */
  readCommitted(fromIndex: LogIndex, bytesMax: number): CommittedRead {
    this.#shell.assertRunning();
    const { committed } = this.#shell.core.view;
    const range = { fromIndex, committed, applied: this.#shell.applier.applied };
    const outcome = readCommittedEntries(this.#shell.deps.logStore, range, bytesMax);
    if (outcome.kind !== "fault") return outcome;
    this.#shell.fail({ kind: "storage", fault: outcome.fault });
    throw new AspenError("internal", outcome.fault.message, { cause: outcome.fault });
  }

  /** Asserts that the node runs and applies entries. @throws AspenError `unavailable`, `corrupt`, `shutting_down` */
  assertApplying(): void {
    this.#shell.assertRunning();
    if (this.#shell.applier.isStuck) throw stuckStateError(this.#shell.core.view.membership.membership);
  }

  metrics(): NodeMetrics {
    return describeNode({
      view: { ...this.#shell.core.view, applied: this.#shell.applier.applied },
      tickMs: this.#shell.timing.tickMs,
      untoldTicks: this.#shell.ticks.elapsed,
      snapshot: this.#shell.deps.stateMachine.latestSnapshot?.lastIncluded,
      proposalsInFlight: this.#shell.proposals.size,
      readsWaiting: this.#shell.reads.size,
      applyLatency: this.#shell.applyLatency.summary(),
      logWriteLatency: this.#shell.logWriteLatency.summary(),
    });
  }
}
