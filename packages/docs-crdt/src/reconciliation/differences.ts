/** What still differs after a reconciliation, because one side holds it back. Keeps the invariant DX7 of SPEC.md. */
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
  /** By position. */
  readonly #lacked = new Map<number, EntryHead>();
  /** Times and reasons by the short names of the other copy's entries. */
  readonly #waiting = new Map<string, number>();
  readonly #refused = new Map<string, EntryRefusal>();
  /** The time of the newest own entry that the other copy has, and that this one has replaced. */
  replacedUs = 0;

  /** @param position the other copy has been offered everything up to here */
  constructor(position: number) {
    this.#position = position;
  }

  /** Whether the other copy has everything that it was offered. */
  isDelivered({ set }: Replica): boolean {
    return [...this.#lacked.keys()].every((position) => set.readAt(position) === undefined);
  }

  /** The other copy lacks this entry. @returns whether it has been offered, so that sending it would be in vain */
  noteLacked(head: EntryHead): boolean {
    if (head.position > this.#position) return false;
    this.#lacked.set(head.position, head);
    return true;
  }

  /** The other copy has an entry with this name, and this one does not. */
  noteNamed({ incoming }: Replica, name: string): void {
    const [timeUs, refusal] = [incoming.waitingTimeOf(name), incoming.refusalOf(name)];
    if (timeUs !== undefined) this.#waiting.set(name, timeUs);
    else if (refusal !== undefined) this.#refused.set(name, refusal);
  }

  /** Call it after the copy has decided about the entry. */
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
   * The entries that the other copy does not take. Both copies check an entry in the same way, except for its time. A
   * copy that has a newer entry does not mind the time of an older one: it lacks that one because it was replaced.
   */
  heldThere({ set }: Replica): readonly EntryHead[] {
    const { newestUs } = datedCount(this.#waiting.values());
    return [...this.#lacked.values()].filter(
      ({ position, timeUs }) => timeUs > newestUs && set.readAt(position) !== undefined,
    );
  }

  /** One sentence for each reason. */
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
