import * as fc from "fast-check";
import { expect, test } from "vitest";
import { TermRuns } from "./term-runs.ts";

type Change =
  | { readonly kind: "push"; readonly termStep: number }
  | { readonly kind: "truncate"; readonly back: number }
  | { readonly kind: "purge"; readonly ahead: number };

const change: fc.Arbitrary<Change> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("push" as const), termStep: fc.integer({ min: 0, max: 2 }) }) },
  fc.record({ kind: fc.constant("truncate" as const), back: fc.integer({ min: 0, max: 6 }) }),
  fc.record({ kind: fc.constant("purge" as const), ahead: fc.integer({ min: 1, max: 6 }) }),
);

const PURGED_AT_START = 10;

/** One term per entry, which is the definition. */
class PlainTerms {
  purged = PURGED_AT_START;
  terms: readonly number[] = [];

  get last(): number {
    return this.purged + this.terms.length;
  }

  get runs(): { readonly term: number; readonly firstIndex: number }[] {
    const starts = this.terms.map((term, position) => ({ term, firstIndex: this.purged + 1 + position }));
    return starts.filter((run, position) => run.term !== this.terms[position - 1]);
  }
}

function apply(change: Change, runs: TermRuns, plain: PlainTerms): void {
  switch (change.kind) {
    case "push":
      plain.terms = [...plain.terms, (plain.terms.at(-1) ?? 1) + change.termStep];
      runs.push(plain.terms.at(-1) ?? 0, plain.last);
      return;
    case "truncate":
      plain.terms = plain.terms.slice(0, Math.max(0, plain.terms.length - change.back));
      runs.truncateFrom(plain.last + 1);
      return;
    case "purge": {
      const dropped = Math.min(change.ahead, plain.terms.length);
      plain.terms = plain.terms.slice(dropped);
      plain.purged += dropped;
      runs.purgeThrough(plain.purged);
      return;
    }
  }
}

test("runs give the term of every entry, and of no other index, after any pushes, truncations and purges", async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 60 }), (changes) => {
      const plain = new PlainTerms();
      const runs = new TermRuns(PURGED_AT_START);
      for (const each of changes) {
        apply(each, runs, plain);
        expect(runs.list).toEqual(plain.runs);
        for (const subject of [runs, new TermRuns(plain.purged, plain.runs, plain.last)]) {
          expect(plain.terms.map((_, position) => subject.termAt(plain.purged + 1 + position))).toEqual(plain.terms);
          expect([subject.termAt(plain.purged), subject.termAt(plain.last + 1)]).toEqual([undefined, undefined]);
        }
      }
    }),
  );
});

test("runs that come from a store continue where its log ends", () => {
  const stored = [
    { term: 1, firstIndex: 1 },
    { term: 4, firstIndex: 3 },
  ];
  const runs = new TermRuns(0, stored, 4);
  runs.push(4, 5);
  runs.push(5, 6);
  expect(runs.list).toEqual([...stored, { term: 5, firstIndex: 6 }]);
  expect(stored).toHaveLength(2);
});

test("a gap, a decreasing term, a purge beyond the end and runs without entries are bugs of the caller", () => {
  const runs = new TermRuns(0);
  runs.push(3, 1);
  expect(() => runs.push(3, 3)).toThrow("without a gap");
  expect(() => runs.push(2, 2)).toThrow("never decrease");
  expect(() => runs.purgeThrough(2)).toThrow("goes beyond");
  expect(() => new TermRuns(5, [{ term: 1, firstIndex: 1 }])).toThrow("runs cover the log");
});
