/** Options of every call that may wait. */
export interface CallOptions {
  /** The call fails with `timeout` when it takes longer. */
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * The key of an internal option, which sends a question about a node to the client's own node instead of the leader. The
 * symbol is registered, because the client may come from another copy of this package.
 */
export const ASK_NEAREST = Symbol.for("@aspenjs/api/askNearest");
