/** Counts what a node does for its clients, and remembers the latest changes of leader, for operators to inspect. */
import type { NodeActivity } from "@aspenjs/kv";
import type { NodeSummary } from "@aspenjs/kv/internal";
import type { NodeId, Term } from "@aspenjs/ports";
import { protocolLimits, type RequestKind } from "@aspenjs/protocol";
import { operationOf } from "@aspenjs/protocol/internal";
import { LatencyRecorder } from "@aspenjs/raft/internal";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { DurationHistogram } from "./duration-histogram.ts";

export interface ActivityRecorderDeps {
  readonly nodeId: NodeId;
  readonly clock: Pick<Clock, "nowMs">;
  readonly memoryBytes: () => number | undefined;
  /** Open watches of all clients. */
  readonly openWatches: { readonly count: number };
}

interface NotedLeader {
  readonly term: Term;
  readonly leader: NodeId | undefined;
  readonly atMs: number;
}

export class ActivityRecorder {
  /** Counts the reads that the node's application has served from shared memory. Their durations are not measured. */
  countSharedReads: () => number = () => 0;
  readonly #deps: ActivityRecorderDeps;
  readonly #startedAtMs: number;
  readonly #writes = new LatencyRecorder(limits.answerSamplesMax);
  readonly #reads = new LatencyRecorder(limits.answerSamplesMax);
  readonly #writeDurations = new DurationHistogram();
  readonly #readDurations = new DurationHistogram();
  /** The latest changes of leader, oldest first. */
  readonly #leaders: NotedLeader[] = [];

  constructor(deps: ActivityRecorderDeps) {
    this.#deps = deps;
    this.#startedAtMs = deps.clock.nowMs();
  }

  /** @param keyCount how many keys a read has asked for. Each counts, because clients join their gets into one request. */
  noteResponse(kind: RequestKind, durationMs: number, keyCount = 1): void {
    const { countsAs } = operationOf(kind).routing;
    if (countsAs === "writes") {
      this.#writes.record(durationMs);
      this.#writeDurations.record(durationMs, 1);
    } else if (countsAs === "reads") {
      for (let count = 0; count < keyCount; count += 1) this.#reads.record(durationMs);
      this.#readDurations.record(durationMs, keyCount);
    }
  }

  /** Called whenever the node's role, term or leader changes. */
  noteLeader(term: Term, leader: NodeId | undefined): void {
    const latest = this.#leaders.at(-1);
    // Record only real changes. A failed election raises the term, but that is no change while there is still no
    // leader.
    if (latest?.leader === leader && (leader === undefined || latest?.term === term)) return;
    this.#leaders.push({ term, leader, atMs: this.#deps.clock.nowMs() });
    if (this.#leaders.length > protocolLimits.leaderChangesMax) this.#leaders.shift();
  }

  describeLoad(): Pick<NodeSummary, "memoryBytes" | "readDurations" | "writeDurations"> {
    return {
      memoryBytes: this.#deps.memoryBytes(),
      readDurations: this.#readDurations.describe(),
      writeDurations: this.#writeDurations.describe(),
    };
  }

  describe(): NodeActivity {
    const { nodeId, clock, memoryBytes, openWatches } = this.#deps;
    const nowMs = clock.nowMs();
    const reads = this.#reads.summary();
    return {
      nodeId,
      uptimeMs: nowMs - this.#startedAtMs,
      memoryBytes: memoryBytes(),
      writes: this.#writes.summary(),
      reads: { ...reads, count: reads.count + this.countSharedReads() },
      watchCount: openWatches.count,
      leaderChanges: this.#leaders.map(({ term, leader, atMs }) => ({ term, leader, ageMs: nowMs - atMs })),
    };
  }
}
