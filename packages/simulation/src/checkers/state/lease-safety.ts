import type { CommandResult } from "@aspenjs/kv";
import type { LogEntry, LogIndex, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { decodeLogCommand } from "@aspenjs/protocol/internal";
import type { LeaseLoss, LockHolding } from "../../observation/client-events.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";

/**
 * Checks that a lease lives at least its full TTL after it was granted or kept alive, even when the leader changes, so
 * that a lock never has two holders. A change of leader must not restart the TTL either.
 */
export class LeaseSafety implements ClusterObserver {
  readonly name = "lease-safety";
  readonly #holdings = new Map<string, LockHolding[]>();
  #checked: LogIndex = 0;
  holdingCount = 0;
  /** The number of leases that expired. */
  expiredCount = 0;
  /** The number of lease renewals. Several may share a log entry, and `keepAliveEntryCount` counts those entries. */
  keptAliveCount = 0;
  keepAliveEntryCount = 0;

  onApplied(_nodeId: NodeId, { index, payload }: LogEntry, result: CommandResult | undefined): void {
    if (index <= this.#checked) return;
    this.#checked = index;
    if (payload.kind !== "command" || result?.kind !== "leasesTouched") return;
    const { action } = decodeLogCommand(payload.command);
    assert(action.kind !== "extendLeases", `entry ${index} starts the TTL of every lease again`);
    if (action.kind === "expireLeases") this.expiredCount += result.leaseIds.length;
    if (action.kind !== "renewLeases") return;
    this.keptAliveCount += result.leaseIds.length;
    this.keepAliveEntryCount += 1;
  }

  onLockHolding(holding: LockHolding): void {
    this.holdingCount += 1;
    const others = this.#holdings.get(holding.lock) ?? [];
    for (const other of others) {
      assert(
        holding.fromUs >= other.untilUs || other.fromUs >= holding.untilUs,
        `${holding.lock} had two holders: ${holdingText(other)}, and ${holdingText(holding)}`,
      );
    }
    others.push(holding);
    this.#holdings.set(holding.lock, others);
  }

  onLeaseLost({ holder, leaseId, toldUs, aliveUntilUs }: LeaseLoss): void {
    assert(
      toldUs >= aliveUntilUs,
      `${holder} was told at ${toldUs} us that lease ${leaseId} had ended, which must live until ${aliveUntilUs} us`,
    );
  }
}

function holdingText({ holder, leaseId, fromUs, untilUs }: LockHolding): string {
  return `${holder} with lease ${leaseId} from ${fromUs} to ${untilUs} us`;
}
