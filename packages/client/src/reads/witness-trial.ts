import { limits } from "../limits.ts";

/**
 * Decides whether reads with witnesses (voters that the client itself asks to confirm the leader) are faster than
 * ordinary reads. They are not if a witness is farther from the client than the leader and its quorum are. So the
 * median duration of each group of such reads is compared with that of the last group of ordinary reads.
 */
export class WitnessTrial {
  readonly #durationsMs = new Float64Array(limits.witnessGroupReads);
  #count = 0;
  /** How many groups of ordinary reads pass before reads with witnesses are tried again. */
  #pauseGroups = 1;
  #groupsLeft = 1;
  #ordinaryMs = 0;

  /** How long a read waits for the leader and the witnesses, before it is repeated as an ordinary one. */
  get timeoutMs(): number {
    return Math.ceil(Math.max(limits.witnessPatienceMsMin, limits.witnessPatienceShare * this.#ordinaryMs));
  }

  /**
   * Records the duration of an ordinary read.
   * @returns whether it is time to try witnesses. The caller then calls `begin` or `fail`
   */
  noteOrdinary(durationMs: number): boolean {
    const medianMs = this.#add(durationMs);
    if (medianMs === undefined) return false;
    this.#ordinaryMs = medianMs;
    this.#groupsLeft -= 1;
    return this.#groupsLeft === 0;
  }

  begin(): void {
    this.#restart(limits.witnessGroupsMax);
  }

  /**
   * Records the duration of a read with witnesses.
   * @returns `slower` if the caller must call `fail`, and `ended` if ordinary reads follow so that they can be measured
   * again
   */
  noteWitnessed(durationMs: number): "continues" | "ended" | "slower" {
    const medianMs = this.#add(durationMs);
    if (medianMs === undefined) return "continues";
    if (medianMs >= this.#ordinaryMs) return "slower";
    this.#pauseGroups = 1;
    this.#groupsLeft -= 1;
    if (this.#groupsLeft > 0) return "continues";
    this.#restart(1);
    return "ended";
  }

  /**
   * Gives up on witnesses for now. Each failure in a row doubles the number of ordinary reads before the next trial.
   */
  fail(): void {
    this.#pauseGroups = Math.min(2 * this.#pauseGroups, limits.witnessPauseGroupsMax);
    this.#restart(this.#pauseGroups);
  }

  #restart(groups: number): void {
    this.#count = 0;
    this.#groupsLeft = groups;
  }

  /** Adds a duration to the current group. @returns the group's median if the group is complete now */
  #add(durationMs: number): number | undefined {
    this.#durationsMs[this.#count] = durationMs;
    this.#count = (this.#count + 1) % this.#durationsMs.length;
    return this.#count === 0 ? this.#durationsMs.sort()[this.#durationsMs.length >> 1] : undefined;
  }
}
