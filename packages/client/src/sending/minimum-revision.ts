/**
 * Keeps `stale` reads from going back in time (CO8 to CO10 in SPEC.md). The client tracks the highest revision that it
 * has seen in the result of a write, in a read or in a watch. That is the minimum revision for its later reads. For
 * example, after a put at revision 8, the client discards a response at revision 7, and asks another node. Every
 * response carries its revision, so nodes need no support for this.
 *
 * A key expires without a revision, so the client also tracks the highest log time that it has seen (CO13). A response
 * without a log time comes from a node that skips no keys, and needs none.
 */
import type { ReadLabel, Revision } from "@aspenjs/kv";
import { AspenError, type Logger } from "@aspenjs/runtime";

export class MinimumRevision {
  readonly #logger: Logger;
  #revision: Revision = 0;
  #logTimeMs = 0;
  /** The check for a rollback that is under way, with the highest revision and log time that were seen since its start. */
  #check: { revision: Revision; logTimeMs: number } | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get revision(): Revision {
    return this.#revision;
  }

  get logTimeMs(): number {
    return this.#logTimeMs;
  }

  /** Forgets the revisions and log times of a cluster that was replaced. */
  reset(): void {
    this.#revision = 0;
    this.#logTimeMs = 0;
  }

  /** Call this before the application learns of the revision. */
  raise(revision: Revision, logTimeMs = 0): void {
    if (revision > this.#revision) this.#revision = revision;
    if (logTimeMs > this.#logTimeMs) this.#logTimeMs = logTimeMs;
    if (this.#check === undefined) return;
    this.#check.revision = Math.max(this.#check.revision, revision);
    this.#check.logTimeMs = Math.max(this.#check.logTimeMs, logTimeMs);
  }

  /**
   * Begins a read, and returns a function that checks each response. The function returns an error if another node must
   * be asked. A `stale` read only has to reach the minimum revision at its start, because it might never catch up with
   * concurrent writes.
   * @param readLatest makes the same read as a linearizable one
   */
  beginRead(isStale: boolean, readLatest: () => Promise<ReadLabel>): (response: ReadLabel) => AspenError | undefined {
    const atStart = isStale ? this.#revision : 0;
    const atStartMs = isStale ? this.#logTimeMs : 0;
    let refusalCount = 0;
    return ({ revision, logTimeMs }) => {
      const revisionMin = Math.min(atStart, this.#revision);
      const behindMs = Math.min(atStartMs, this.#logTimeMs) - (logTimeMs ?? Infinity);
      if (revision >= revisionMin && behindMs <= 0) {
        this.raise(revision, logTimeMs);
        return undefined;
      }
      refusalCount += 1;
      // A follower is often a moment behind, but the next node to be asked is the leader.
      if (refusalCount > 1 && this.#check === undefined) void this.#checkForRollback(readLatest);
      const message =
        revision < revisionMin
          ? `the node is at revision ${revision}, and this client has already seen revision ${revisionMin}`
          : `the node is ${behindMs} ms behind the log time that this client has already seen, so it may have keys that have expired`;
      return new AspenError("unavailable", message, { details: { revision, revisionMin, outcome: "not_applied" } });
    };
  }

  /**
   * Lowers the minimum revision and log time if the cluster itself is below them, for example after old copies of all data directories
   * were put back (CO10). Otherwise `stale` reads would fail until the cluster had reached the lost revision again.
   */
  async #checkForRollback(readLatest: () => Promise<ReadLabel>): Promise<void> {
    const seenRevision = this.#revision;
    const seenMs = this.#logTimeMs;
    const check = { revision: 0, logTimeMs: 0 };
    this.#check = check;
    try {
      const { revision, logTimeMs = seenMs } = await readLatest();
      if (revision >= seenRevision && logTimeMs >= seenMs) return;
      this.#logger.log("warn", "the cluster has gone back to an earlier revision", { revision, seenRevision });
      this.#revision = Math.max(revision, check.revision);
      this.#logTimeMs = Math.max(logTimeMs, check.logTimeMs);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The read that began this check fails at its own deadline, and until then its next refusal begins another check.
      this.#logger.log("debug", "the revision of the cluster could not be read", { code: error.code });
    } finally {
      this.#check = undefined;
    }
  }
}
