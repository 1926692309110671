import type { Term } from "@aspenjs/ports";

interface Gate {
  readonly term: Term;
  asLeader(work: () => Promise<void>): Promise<void>;
}

/**
 * Returns the handler of `awaitLeader`, which responds when the leader has deleted all overdue keys.
 *
 * A follower of release 0.7.0 or earlier does not check for overdue keys. It sends this request before its first read in
 * a term, and again after each timeout, so all requests of a term share one deletion.
 */
export function awaitLeaderHandler(gate: Gate, endOverdueKeys: () => Promise<void>): () => Promise<void> {
  let deletion: { readonly term: Term; readonly done: Promise<void> } | undefined;
  return () =>
    gate.asLeader(() => {
      if (deletion?.term === gate.term) return deletion.done;
      const done = endOverdueKeys().catch((error: unknown) => {
        if (deletion?.done === done) deletion = undefined;
        throw error;
      });
      deletion = { term: gate.term, done };
      return done;
    });
}
