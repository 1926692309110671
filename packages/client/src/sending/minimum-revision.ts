/**
 * Keeps `stale` reads from going back in time (CO8 to CO10 in SPEC.md). The client tracks the highest revision that it
 * has seen in the result of a write, in a read or in a watch. That is the minimum revision for its later reads. For
 * example, after a put at revision 8, the client discards a response at revision 7, and asks another node. Every
 * response carries its revision, so nodes need no support for this.
 */
import type { ReadLabel, Revision } from "@aspenjs/kv";
import { AspenError, type Logger } from "@aspenjs/runtime";

export class MinimumRevision {
  readonly #logger: Logger;
  #revision: Revision = 0;
  /** The check for a rollback that is under way, with the highest revision that was seen since its start. */
  #check: { seen: Revision } | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get revision(): Revision {
    return this.#revision;
  }

  /** Forgets the revisions of a cluster that was replaced. */
  reset(): void {
    this.#revision = 0;
  }

  /** Call this before the application learns of the revision. */
  raise(revision: Revision): void {
    if (revision > this.#revision) this.#revision = revision;
    if (this.#check !== undefined) this.#check.seen = Math.max(this.#check.seen, revision);
  }

  /**
   * Begins a read, and returns a function that checks each response. The function returns an error if another node must
   * be asked. A `stale` read only has to reach the minimum revision at its start, because it might never catch up with
   * concurrent writes.
   * @param readLatest makes the same read as a linearizable one
   */
  beginRead(isStale: boolean, readLatest: () => Promise<ReadLabel>): (response: ReadLabel) => AspenError | undefined {
    const atStart = isStale ? this.#revision : 0;
    let refusalCount = 0;
    return ({ revision }) => {
      const revisionMin = Math.min(atStart, this.#revision);
      if (revision >= revisionMin) {
        this.raise(revision);
        return undefined;
      }
      refusalCount += 1;
      // A follower is often a moment behind, but the next node to be asked is the leader.
      if (refusalCount > 1 && this.#check === undefined) void this.#checkForRollback(readLatest);
      const message = `the node is at revision ${revision}, and this client has already seen revision ${revisionMin}`;
      return new AspenError("unavailable", message, { details: { revision, revisionMin, outcome: "not_applied" } });
    };
  }

  /**
   * Lowers the minimum revision if the cluster itself is below it, for example after old copies of all data directories
   * were put back (CO10). Otherwise `stale` reads would fail until the cluster had reached the lost revision again.
   */
  async #checkForRollback(readLatest: () => Promise<ReadLabel>): Promise<void> {
    const seenRevision = this.#revision;
    const check = { seen: 0 };
    this.#check = check;
    try {
      const { revision } = await readLatest();
      if (revision >= seenRevision) return;
      this.#logger.log("warn", "the cluster has gone back to an earlier revision", { revision, seenRevision });
      this.#revision = Math.max(revision, check.seen);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The read that began this check fails at its own deadline, and until then its next refusal begins another check.
      this.#logger.log("debug", "the revision of the cluster could not be read", { code: error.code });
    } finally {
      this.#check = undefined;
    }
  }
}
