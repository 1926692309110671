/**
 * Tracks which unfinished calls of a client have keys in common, so that they take effect in the order in which they were
 * made (CO1 and CO4 in SPEC.md). Each call gets a `Turn`, which links to the latest earlier calls that it must follow.
 */
import type { TurnRequest } from "@aspenjs/api/internal";
import type { Reach } from "./reach.ts";
import { TurnIndex } from "./turn-index.ts";
import { Turn } from "./turn.ts";

/** What a call does with its keys. An `upload` is a write whose value comes from a stream. */
export type Access = TurnRequest["access"] | "upload";

interface Rule {
  /** The unfinished calls with this access. */
  readonly own: TurnIndex;
  /** The calls that one with this access waits for. */
  readonly follows: readonly TurnIndex[];
  /**
   * Those of them that it stands for from then on, because every call that must follow them must follow it too. That
   * keeps the number of links small.
   */
  readonly replaces: readonly TurnIndex[];
}

function createRules(): Readonly<Record<Access, Rule>> {
  const all = [new TurnIndex(), new TurnIndex(), new TurnIndex(), new TurnIndex(), new TurnIndex()] as const;
  const [writes, uploads, touches, entryReads, valueReads] = all;
  return {
    write: { own: writes, follows: all, replaces: all },
    upload: { own: uploads, follows: all, replaces: [uploads] },
    touch: { own: touches, follows: [writes, uploads, touches, entryReads], replaces: [touches, entryReads] },
    readEntries: { own: entryReads, follows: [writes, touches], replaces: [] },
    readValues: { own: valueReads, follows: [writes], replaces: [] },
  };
}

export class CallOrder {
  readonly #rules = createRules();

  /** Whether a call would have no earlier one to follow. That is the case for most calls. */
  isFree(reach: Reach, access: Access): boolean {
    for (const index of this.#rules[access].follows) if (index.has(reach)) return false;
    return true;
  }

  /** Places a call behind the earlier calls on its keys. The caller must call `end` on the returned turn. */
  enter(given: Reach, access: Access): Turn {
    // The ranges are copied, because they are keys of a `Map`, and a program may pass the same object to several calls.
    const reach = given.ranges.length === 0 ? given : { ...given, ranges: given.ranges.map((range) => ({ ...range })) };
    const turn = new Turn(reach, this.#rules[access].own);
    this.extend(turn, reach, access);
    return turn;
  }

  /** Places a turn that no call follows yet behind the earlier calls on keys that were added to its reach. */
  extend(turn: Turn, added: Reach, access: Access): void {
    const { own, follows, replaces } = this.#rules[access];
    if (this.isFree(added, access)) return own.add(turn, added);
    const earlier = new Set<Turn>();
    for (const index of follows) index.collect(added, earlier, replaces.includes(index));
    own.add(turn, added);
    // A write behind a read need not also name the write before that read. Nodes decode a request faster that names one.
    const [first, second] = earlier;
    if (first !== undefined && second?.earlier.includes(first) === true) earlier.delete(first);
    for (const each of earlier) if (each !== turn) turn.follow(each);
  }
}
