/** Release 0.7.0 exported these internal names. They check their arguments here, as every public function does. */
import type { LogIndex, PeerId, Term } from "@aspenjs/ports";
import { anInteger, anObject, aNumber, optional } from "@aspenjs/runtime/internal";
import type { RaftConfig } from "../core/config.ts";
import { termToWitness as uncheckedTermToWitness } from "../core/reads/witnessed-reads.ts";
import type { RaftView } from "../core/view.ts";
import { amount, integer, nodeId, peerId, storedMembership } from "../guards/log-values.ts";
import { optionFields, takeConfig } from "../guards/settings.ts";
import { listOf } from "../guards/take.ts";
import { LatencyRecorder as UncheckedRecorder } from "../node/metrics/latency-recorder.ts";
import { raftOptionsProblem as uncheckedProblem, type RaftNodeOptions } from "../node/raft-node-options.ts";

const A_VIEW = anObject({
  nodeId,
  hardState: anObject({ term: integer }),
  committed: integer,
  membership: storedMembership,
  leading: optional(anObject({ termStart: integer })),
});
const takeWitnesses = listOf(peerId);
const A_SAMPLE_COUNT = anInteger({ min: 1, max: 2 ** 28 });
const A_DURATION = aNumber({ max: Number.MAX_SAFE_INTEGER });

/** Refuses settings that do not fit together. @throws AspenError `invalid_request` */
export function assertRaftConfig(config: RaftConfig): void {
  takeConfig(config);
}

/** Names what is wrong with options; `undefined` when a node can be created with them. */
export function raftOptionsProblem(options: RaftNodeOptions): string | undefined {
  anObject()(options, "options");
  try {
    return uncheckedProblem(optionFields(options, "options"));
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns the term that `witnesses` must confirm for a read without a round, or `undefined` if the read needs one. */
export function termToWitness(view: RaftView, applied: LogIndex, witnesses: readonly PeerId[]): Term | undefined {
  A_VIEW(view, "view");
  return uncheckedTermToWitness(view, integer(applied, "applied"), takeWitnesses(witnesses, "witnesses"));
}

/** Records the latest durations of one kind of operation, for metrics. */
export class LatencyRecorder extends UncheckedRecorder {
  constructor(samplesMax: number) {
    A_SAMPLE_COUNT(samplesMax, "samplesMax");
    super(samplesMax);
  }

  override record(durationMs: number): void {
    A_DURATION(durationMs, "durationMs");
    super.record(durationMs);
  }

  override shortestMs(count: number): number {
    return super.shortestMs(Math.floor(amount(count, "count")));
  }

  override summary(): ReturnType<UncheckedRecorder["summary"]> {
    return { ...super.summary() };
  }
}
