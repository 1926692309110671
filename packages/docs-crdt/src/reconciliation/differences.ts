/**
 * Collects the entries in which two replicas still differ after a reconciliation, because one side delays or refuses
 * them. Replicas are reported as equal only if there are none (DX7 of SPEC.md).
 */
import { tryDecode } from "@aspenjs/codec/internal";
import { changesText, datedCount, waitingHereText, waitingThereText } from "../document/held-back.ts";
import type { Replica } from "../document/replica.ts";
import type { EntryRefusal } from "../entries/entry-check.ts";
import { shortName, type EntryHead } from "../entries/entry-head.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry, hashEntry } from "../entries/entry.ts";

const REFUSAL_TEXTS: Readonly<Record<EntryRefusal, string>> = {
  malformed: "unreadable",
  forged: "wrongly signed",
  notGranted: "not allowed by the author's ticket",
  outOfScope: "outside the keys that the ticket of this copy covers",
  expired: "written after the author's ticket had expired",
  revoked: "written after the author's ticket was revoked",
  tooFarAhead: "dated too far ahead",
};

export class Differences {
  readonly #position: number;
  /** The local entries that the other replica lacks although it was offered them, by position. */
  readonly #lacked = new Map<number, EntryHead>();
  /** The timestamps of the other replica's entries that wait here because they are future-dated, by shortened hash. */
  readonly #waiting = new Map<string, number>();
  readonly #refused = new Map<string, EntryRefusal>();
  /** The time of the newest entry of this replica's author that the other replica has and this one has replaced. */
  replacedUs = 0;

  /** @param position the local position up to which all entries have been offered to the other replica */
  constructor(position: number) {
    this.#position = position;
  }

  /** Whether the other replica has everything that it was offered. */
  isDelivered({ set }: Replica): boolean {
    return [...this.#lacked.keys()].every((position) => set.readAt(position) === undefined);
  }

  /**
   * Records that the other replica lacks this entry, if it was offered before.
   * @returns whether it was offered before, so that sending it again would be useless
   */
  noteLacked(head: EntryHead): boolean {
    if (head.position > this.#position) return false;
    this.#lacked.set(head.position, head);
    return true;
  }

  /** Records why this replica lacks an entry that the other one has. `name` is the entry's shortened hash. */
  noteNamed({ incoming }: Replica, name: string): void {
    const timeUs = incoming.waitingTimeOf(name);
    const refusal = incoming.refusalOf(name);
    if (timeUs !== undefined) this.#waiting.set(name, timeUs);
    else if (refusal !== undefined) this.#refused.set(name, refusal);
  }

  /** Records why a received entry was not added, if so. Call it after the replica has accepted or refused the entry. */
  noteReceived(replica: Replica, bytes: Uint8Array): void {
    const { set, clock, membership } = replica;
    const name = shortName(hashEntry(bytes));
    this.noteNamed(replica, name);
    const entry = this.#refused.has(name) ? undefined : tryDecode(decodeEntry, bytes)?.entry;
    if (entry === undefined) return;
    const head = set.headOf(entryId(entry));
    if (head !== undefined && shortName(head.hash) === name) return;
    if (entry.timeUs > clock.acceptedUntilUs) this.#waiting.set(name, entry.timeUs);
    else if (entry.author === membership.author.id) this.replacedUs = Math.max(this.replacedUs, entry.timeUs);
  }

  /**
   * Returns the local entries that the other replica holds back. Both replicas check an entry in the same way except
   * for its time, so these are dated in its future. An entry is left out if the other replica has sent one that is at
   * least as new: its clock then accepts that time, and it lacks the entry because it was replaced.
   */
  heldThere({ set }: Replica): readonly EntryHead[] {
    const { newestUs } = datedCount(this.#waiting.values());
    return [...this.#lacked.values()].filter(
      ({ position, timeUs }) => timeUs > newestUs && set.readAt(position) !== undefined,
    );
  }

  /** Describes the differences for the user, with one sentence for each reason. */
  describe(replica: Replica): readonly string[] {
    const here = datedCount(this.#waiting.values());
    const there = datedCount(this.heldThere(replica).map(({ timeUs }) => timeUs));
    const refusals = Map.groupBy(this.#refused.values(), (reason) => reason);
    return [
      ...(here.count > 0 ? [waitingHereText(here)] : []),
      ...(there.count > 0 ? [waitingThereText(there)] : []),
      ...Array.from(
        refusals,
        ([reason, { length }]) => `this copy refuses ${changesText(length)} of the peer: ${REFUSAL_TEXTS[reason]}`,
      ),
    ];
  }
}
