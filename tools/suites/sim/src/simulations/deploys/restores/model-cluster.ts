import type { Revision } from "@aspenjs/kv";
import { pathOf, type CommittedState } from "./committed-states.ts";

/** A write of a key that no other write changes. */
export interface Write {
  readonly place: "store" | "document";
  readonly key: string;
  readonly value: string;
  readonly acknowledgedMs: number;
}

/** A part of the history of a cluster, from its start. */
export interface Progress {
  readonly state: CommittedState;
  /** How many of its writes to documents. They change without a revision. */
  readonly documentWriteCount: number;
}

export interface ModelBackup {
  readonly name: string;
  readonly cluster: ModelCluster;
  readonly beganMs: number;
  /** The revision of the cluster when the upload began, and what the backup must therefore have. */
  readonly revision: Revision;
  readonly progress: Progress;
  /** A backup that was damaged on its way must fail its verification. One that decays later has passed it. */
  state: "intact" | "damagedOnUpload" | "decayed";
}

/** What one cluster has committed, acknowledged and uploaded. */
export class ModelCluster {
  /** The backup from which the cluster was restored. */
  readonly origin: ModelBackup | undefined;
  /** Its backups and those of its ancestors, with the newest first. Removed ones stay in the list. */
  readonly history: ModelBackup[];
  /** The writes that the cluster must have. */
  readonly writes: Write[];
  /** How many writes of any kind it has acknowledged. */
  acknowledgedCount = 0;
  /** The latest state, and the highest revision that a node has applied. */
  state: CommittedState;
  revision: Revision = 0;
  /** What a restore must bring back. */
  promised: Progress;
  /** Whether its changes need no full backup of its own, because they follow those that it was restored from. */
  continuesOrigin = false;
  /** Whether a later restore has taken the place of this cluster. */
  isReplaced = false;
  /** Whether an operator has told it to accept writes again, and it has not committed that yet. */
  isResuming = false;
  /** The revision at which the cluster has committed that it is replaced. */
  replacedRevision: Revision | undefined;

  constructor(
    state: CommittedState,
    { origin, history = [], writes = [] }: Partial<Pick<ModelCluster, "origin" | "history" | "writes">> = {},
  ) {
    this.state = state;
    this.origin = origin;
    this.history = history;
    this.writes = writes;
    this.promised = this.progress;
  }

  get progress(): Progress {
    return { state: this.state, documentWriteCount: this.documentWrites.length };
  }

  get documentWrites(): readonly Write[] {
    return this.writes.filter(({ place }) => place === "document");
  }

  /** Whether the cluster has stored a backup itself. A restored one needs that before its changes can be restored. */
  get hasOwnBackup(): boolean {
    return this.history[0] !== this.origin;
  }

  /** Returns the newest state that meets the condition, or else the first one. */
  newestState(isWanted: (state: CommittedState) => boolean): CommittedState {
    return pathOf(this.state).find((state) => isWanted(state) || state.previous === undefined) ?? this.state;
  }

  /** Adds to what a restore must bring back. */
  promise({ state = this.promised.state, documentWriteCount = 0 }: Partial<Progress>): void {
    const { promised } = this;
    this.promised = {
      state: state.revision > promised.state.revision ? state : promised.state,
      documentWriteCount: Math.max(documentWriteCount, promised.documentWriteCount),
    };
  }
}
