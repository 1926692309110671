/**
 * Polls the destination once, as soon as a node knows a leader after its start. The poll finds out whether a restored
 * cluster has replaced this one in the meantime.
 *
 * Invariant
 * KRP2  A node accepts no write before that poll has ended, or has waited 2 s for the destination.
 */
import { listSeries, predecessorIdsOf, type Series } from "@aspenjs/data-directory/internal";
import type { BackupLedger } from "@aspenjs/protocol/internal";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { successorIdsOf } from "../automatic/backup-plan.ts";
import type { Replacement } from "./replacement.ts";

export interface FirstPollDeps extends Needs<"identity" | "keyring" | "raft" | "state" | "clock" | "logger"> {
  readonly backups: BackupParts;
  readonly replacement: Pick<Replacement, "isReplaced" | "noteSuccessors" | "recorded">;
  /** @throws AspenError if the state cannot be read */
  readonly readLedger: () => BackupLedger | undefined;
}

const POLL_MS_MAX = 2_000;
const MARK_POLL_MS = 50;

export class FirstPoll {
  readonly #deps: FirstPollDeps;
  readonly #stopping = new AbortController();
  /**
   * `repeat` means that the node is a follower that has found a successor, or no leader. It polls again if it leads.
   */
  #state: { readonly kind: "due" | "repeat" | "done" } | { readonly kind: "polling"; readonly ended: Promise<void> } = {
    kind: "due",
  };
  #isRecordMissing = false;

  constructor(deps: FirstPollDeps) {
    this.#deps = deps;
  }

  /** Begins the poll if it is due. @returns a promise for its end, or `undefined` if there is nothing to wait for */
  readonly pending = (): Promise<void> | undefined => {
    if (this.#state.kind === "done") return undefined;
    const { role, leader } = this.#deps.raft.view;
    if (this.#state.kind === "due" ? leader !== undefined : this.#state.kind === "repeat" && role === "leader") {
      const ended = this.#poll().then((next) => {
        this.#state = { kind: next };
      });
      this.#state = { kind: "polling", ended };
    }
    return this.#state.kind === "polling" ? this.#state.ended : undefined;
  };

  /**
   * Waits for the poll on the leader. After a restore it also waits until the destination has the new record, so that
   * the old cluster finds it even if this one ends at once.
   */
  async untilReady(): Promise<void> {
    const { raft, replacement, clock } = this.#deps;
    if (raft.view.role !== "leader") return;
    const work = async (): Promise<void> => {
      await this.pending();
      if (this.#isRecordMissing) await replacement.recorded;
    };
    await waitAtMost(clock, POLL_MS_MAX, work(), this.#stopping.signal);
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #poll(): Promise<"done" | "repeat"> {
    const { backups, raft, state, readLedger, clock } = this.#deps;
    const { signal } = this.#stopping;
    const { term } = raft.view.hardState;
    try {
      // After a crash, the ledger may be among the entries that the node has not applied again yet. This can take as
      // long as a new leader needs to begin serving, which must not count towards the destination's timeout.
      await state.freshen("linearizable");
      const ledger = readLedger();
      if (ledger === undefined || ledger.role === "drill" || signal.aborted) return "done";
      const listing = listSeries(backups.destination, signal, []).catch((error: unknown) => this.#noteFailure(error));
      const all = await waitAtMost(clock, POLL_MS_MAX, listing, signal);
      if (all !== undefined) return await this.#act(all, ledger);
      // A late response still counts, because a cluster that waits for its members makes no rounds of backups.
      listing.then((late) => late && this.#act(late, ledger)).catch((error: unknown) => this.#noteFailure(error));
      return "done";
    } catch (error) {
      this.#noteFailure(error);
      return raft.view.role === "leader" && raft.view.hardState.term === term ? "done" : "repeat";
    }
  }

  /** @throws AspenError if the node loses its leadership, or cannot read its state */
  async #act(all: readonly Series[], ledger: BackupLedger): Promise<"done" | "repeat"> {
    const { identity, raft, state, replacement } = this.#deps;
    if (this.#stopping.signal.aborted) return "done";
    this.#isRecordMissing = ledger.clusterId !== identity.clusterId || lacksRecord(all, ledger);
    if (this.#successorsIn(all).ids.length === 0) return "done";
    await this.#awaitMark();
    if (raft.view.role !== "leader") return "repeat";
    // The node may have become the leader during the poll.
    await state.freshen("linearizable");
    const { seriesId, ids } = this.#successorsIn(all);
    await replacement.noteSuccessors(seriesId, ids);
    return "done";
  }

  /** A follower changes documents without the leader, so it holds writes back until the leader's mark can have arrived. */
  async #awaitMark(): Promise<void> {
    const { raft, replacement, clock } = this.#deps;
    const { signal } = this.#stopping;
    const endMs = clock.nowMs() + POLL_MS_MAX;
    while (raft.view.role !== "leader" && !replacement.isReplaced && clock.nowMs() < endMs && !signal.aborted) {
      await sleep(clock, MARK_POLL_MS, signal);
    }
  }

  /** Only logs the failure, because the regular backup task reports a destination that fails. */
  #noteFailure(error: unknown): undefined {
    if (this.#stopping.signal.aborted) return;
    this.#deps.logger.log("debug", "the first look at the backups has failed", { reason: asAspenError(error).message });
  }

  #successorsIn(all: readonly Series[]): { readonly seriesId: string; readonly ids: readonly string[] } {
    const { identity, keyring, readLedger } = this.#deps;
    const ledger = readLedger();
    keyring.refresh();
    const { clusterId } = identity;
    const ids = successorIdsOf({ all, ledger, clusterId, secretName: keyring.preferred.name, secrets: keyring.names });
    return { seriesId: ledger?.seriesId ?? "", ids };
  }
}

function lacksRecord(all: readonly Series[], ledger: BackupLedger): boolean {
  const isStored = all.some(({ id, record }) => id === ledger.seriesId && record !== undefined);
  return !isStored && predecessorIdsOf({ record: ledger }).length > 0;
}
