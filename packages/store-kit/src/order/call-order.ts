/**
 * Orders calls that have keys in common as they were made (CO1, CO4 and CO11 in the client's SPEC.md). Clients, documents,
 * queues and adapters all use this one algorithm. It is pure: it has no clock, and sends nothing.
 */
import { claimsOf, createRules, findConflict, type Access } from "./claims.ts";
import type { Reach } from "./reach.ts";
import { Turn } from "./turn.ts";

/** This span holds all keys, and those of `standInKey`. */
const EVERYTHING = { start: "", end: "\uffff\uffff", after: 0, before: Infinity };

export class CallOrder<Note = unknown> {
  readonly #rules = createRules<Turn<Note>>();
  #lastPosition = 0;

  /** The position of the latest call. Calls are numbered from 1 as they are made, and that number is their position. */
  get lastPosition(): number {
    return this.#lastPosition;
  }

  /** Whether a new call would have no earlier one to follow. That is the case for most calls. */
  isFree(reach: Reach, access: Access): boolean {
    for (const claim of claimsOf(this.#rules, reach, access)) if (findConflict(claim, 0, Infinity)) return false;
    return true;
  }

  /** Returns the number of an unfinished call on the key, usually the latest, or `undefined` if there is none. */
  latestOn(key: string): number | undefined {
    return findConflict({ place: key, rule: this.#rules.write }, 0, Infinity, undefined, "latest")?.position;
  }

  isUploading(key: string): boolean {
    const { own } = this.#rules.upload;
    return findConflict({ place: key, rule: { own, follows: [own] } }, 0, Infinity) !== undefined;
  }

  /** Places a call behind the earlier calls on its keys. The caller must release the turn. */
  enter(reach: Reach, access: Access, note: Note): Turn<Note> {
    this.#lastPosition += 1;
    return new Turn(this.#rules, claimsOf(this.#rules, reach, access), access, this.#lastPosition, note);
  }

  /** Returns the unfinished writes that do not wait for an upload, whether directly or behind other calls. */
  writesBesideUploads(): Turn<Note>[] {
    const held = createRules<Turn<Note>>();
    const accesses = Object.keys(held) as Access[];
    const heldRules = new Map(accesses.map((access) => [this.#rules[access], held[access]]));
    return this.#turns().filter((turn) => {
      const claims = turn.claims.map(({ place, rule }) => ({ place, rule: heldRules.get(rule) ?? rule }));
      const isHeld = turn.access === "upload" || claims.some((claim) => findConflict(claim, 0, Infinity));
      if (isHeld) for (const { place, rule } of claims) rule.own.add(place, turn);
      return !isHeld && (turn.access === "write" || turn.access === "touch");
    });
  }

  #turns(): Turn<Note>[] {
    const turns = new Set<Turn<Note>>();
    for (const { own } of Object.values(this.#rules)) {
      const tree = own.treeFor(EVERYTHING);
      for (let node = tree?.last(EVERYTHING); node; node = tree?.last(EVERYTHING, node)) turns.add(node.value);
    }
    return [...turns].sort((left, right) => left.position - right.position);
  }
}
