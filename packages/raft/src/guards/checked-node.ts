import type { LogId, LogIndex, Membership, NodeId, NodeMetrics, StorageFault } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { A_SIGNAL, aNumber, optional } from "@aspenjs/runtime/internal";
import type { MembershipTarget } from "../core/event.ts";
import type { RaftView } from "../core/view.ts";
import type { CommittedRead } from "../node/log/committed-log.ts";
import type { RefusableCommand, UnsealedCommand } from "../node/pending/proposal-queue.ts";
import type { ReadMode } from "../node/pending/read-table.ts";
import type { RaftNodeDeps, RaftNodeOptions } from "../node/raft-node-options.ts";
import { openShell, UncheckedNode } from "../node/raft-node.ts";
import { RaftShell } from "../node/raft-shell.ts";
import * as take from "./log-values.ts";
import { takeDeps } from "./node-ports.ts";
import { takeOptions } from "./settings.ts";
import { checked, copyOf, misfitError } from "./take.ts";

const A_TARGET = optional(take.nodeId);
const AN_OPTIONAL_SIGNAL = optional(A_SIGNAL);
const AN_OPTIONAL_AMOUNT = optional(take.amount);
const takeSize = checked<number>(aNumber({ max: Number.MAX_SAFE_INTEGER }));

/** A node that is ready to be started, or the fault of storage that prevented creating it. */
export type CreateRaftNodeOutcome<Result> =
  | { readonly kind: "created"; readonly node: RaftNode<Result> }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * Reads the stores and creates a node. Call it before the transport starts, and `start` afterwards.
 * @throws AspenError `invalid_request`
 */
export async function createRaftNode<Result>(
  deps: RaftNodeDeps<Result>,
  options: RaftNodeOptions,
): Promise<CreateRaftNodeOutcome<Result>> {
  const opened = await openShell(takeDeps(deps, "deps") as RaftNodeDeps<Result>, takeOptions(options));
  return opened.kind === "fault" ? opened : { kind: "created", node: new RaftNode(opened.shell) };
}

/**
 * Runs Raft over a log store, a state machine and a transport. Its calls copy their arguments and their results, and
 * refuse a wrong argument with `invalid_request`, `value_too_large` or `batch_too_large`.
 */
export class RaftNode<Result> extends UncheckedNode<Result> {
  /** @internal */
  constructor(shell: RaftShell<Result>) {
    if (!(shell instanceof RaftShell)) throw misfitError("a RaftNode is not made with new: call createRaftNode");
    super(shell);
  }

  override get view(): RaftView {
    return copyOf(super.view);
  }

  // These two are not `async`, which would delay each result by further microtasks.
  override propose(command: Uint8Array | UnsealedCommand): Promise<Result> {
    try {
      const isUnsealed = typeof (command as Partial<UnsealedCommand> | null | undefined)?.seal === "function";
      const taken = isUnsealed ? takeUnsealed(command as UnsealedCommand) : take.command(command, "command");
      // The cast is safe, because the command goes to the queue, which takes a `RefusableCommand`.
      return super.propose(taken as Uint8Array | UnsealedCommand);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  override readIndex(mode: ReadMode): Promise<void> {
    try {
      return super.readIndex(take.readMode(mode, "mode"));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  override async bootstrap(membership: Membership): Promise<void> {
    await super.bootstrap(take.membership(membership, "membership"));
  }

  override async changeMembership(target: MembershipTarget): Promise<Membership> {
    return copyOf(await super.changeMembership(take.target(target, "target")));
  }

  override async transferLeadership(target: NodeId | undefined): Promise<NodeId> {
    A_TARGET(target, "target");
    return await super.transferLeadership(target);
  }

  override async compactLog(retainedBytes: number): Promise<void> {
    AN_OPTIONAL_AMOUNT(retainedBytes, "retainedBytes");
    await super.compactLog(retainedBytes);
  }

  override async takeSnapshot(): Promise<LogId> {
    return copyOf(await super.takeSnapshot());
  }

  override async replaceState(source: NodeId, indexMin: LogIndex, signal: AbortSignal): Promise<void> {
    AN_OPTIONAL_SIGNAL(signal, "signal");
    if (source === super.view.nodeId) throw misfitError("source must be another node than this one");
    await super.replaceState(take.nodeId(source, "source"), take.integer(indexMin, "indexMin"), signal);
  }

  override readCommitted(fromIndex: LogIndex, bytesMax: number): CommittedRead {
    return copyOf(super.readCommitted(take.integer(fromIndex, "fromIndex"), take.amount(bytesMax, "bytesMax")));
  }

  override metrics(): NodeMetrics {
    return copyOf(super.metrics());
  }
}

/** `seal` runs later, in a step of the node. If it fails, only its own proposal is refused, and the step continues. */
function takeUnsealed(command: UnsealedCommand): RefusableCommand {
  return {
    byteLength: Math.ceil(takeSize(command.byteLength, "command.byteLength")),
    isPipelined: command.isPipelined === true,
    seal: () => {
      let sealed: unknown;
      try {
        sealed = command.seal();
      } catch (cause) {
        return misfitError("command.seal must return the bytes of the command, and has thrown", cause);
      }
      try {
        return take.command(sealed, "the result of command.seal");
      } catch (error) {
        if (error instanceof AspenError) return error;
        throw error;
      }
    },
  };
}
