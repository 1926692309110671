import { limits } from "../limits.ts";

/**
 * Decides whether reads with witnesses pay. They do not when a witness is farther from the client than the leader and its
 * quorum are. So the median duration of each group of such reads is compared with that of the last ordinary ones.
 */
export class WitnessTrial {
  readonly #durationsMs = new Float64Array(limits.witnessGroupReads);
  #count = 0;
  /** Groups of ordinary reads before the next trial. */
  #pauseGroups = 1;
  #groupsLeft = 1;
  #ordinaryMs = 0;

  /** How long a read waits for the leader and the witnesses, before it is repeated as an ordinary one. */
  get patienceMs(): number {
    return Math.ceil(Math.max(limits.witnessPatienceMsMin, limits.witnessPatienceShare * this.#ordinaryMs));
  }

  /** @returns whether a trial is due. The caller then calls `begin` or `fail` */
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

  /** @returns `slower`: the caller calls `fail`. `ended`: ordinary reads follow, to measure them again */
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

  /** Each failure in a row doubles the number of ordinary reads before the next trial. */
  fail(): void {
    this.#pauseGroups = Math.min(2 * this.#pauseGroups, limits.witnessPauseGroupsMax);
    this.#restart(this.#pauseGroups);
  }

  #restart(groups: number): void {
    this.#count = 0;
    this.#groupsLeft = groups;
  }

  /** @returns the median of a group that is complete now */
  #add(durationMs: number): number | undefined {
    this.#durationsMs[this.#count] = durationMs;
    this.#count = (this.#count + 1) % this.#durationsMs.length;
    return this.#count === 0 ? this.#durationsMs.sort()[this.#durationsMs.length >> 1] : undefined;
  }
}
