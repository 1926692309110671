import { firstWhere } from "@aspenjs/runtime/internal";

/** The groups (16 KiB blocks of a blob) from `start` up to, but not including, `end`. */
export interface GroupRange {
  readonly start: number;
  readonly end: number;
}

/** A set of groups (16 KiB blocks of a blob), kept as sorted ranges that neither touch nor overlap. */
export class GroupRanges implements Iterable<GroupRange> {
  #ranges: GroupRange[] = [];

  static of(...ranges: readonly GroupRange[]): GroupRanges {
    const set = new GroupRanges();
    for (const range of ranges) set.add(range);
    return set;
  }

  [Symbol.iterator](): Iterator<GroupRange> {
    return this.#ranges.values();
  }

  get rangeCount(): number {
    return this.#ranges.length;
  }

  get groupCount(): number {
    return this.#ranges.reduce((count, { start, end }) => count + end - start, 0);
  }

  add({ start, end }: GroupRange): void {
    if (start >= end) return;
    const first = this.#firstEndingAt(start);
    let next = first;
    let merged = { start, end };
    for (let range = this.#ranges[next]; range !== undefined && range.start <= end; range = this.#ranges[next]) {
      merged = { start: Math.min(merged.start, range.start), end: Math.max(merged.end, range.end) };
      next += 1;
    }
    this.#ranges.splice(first, next - first, merged);
  }

  addAll(others: Iterable<GroupRange>): void {
    for (const range of others) this.add(range);
  }

  remove({ start, end }: GroupRange): void {
    if (start >= end) return;
    const first = this.#firstEndingAt(start + 1);
    const kept: GroupRange[] = [];
    let next = first;
    for (let range = this.#ranges[next]; range !== undefined && range.start < end; range = this.#ranges[next]) {
      if (range.start < start) kept.push({ start: range.start, end: start });
      if (range.end > end) kept.push({ start: end, end: range.end });
      next += 1;
    }
    this.#ranges.splice(first, next - first, ...kept);
  }

  /** Whether the set holds any of these groups. */
  touches({ start, end }: GroupRange): boolean {
    const range = this.#ranges[this.#firstEndingAt(start + 1)];
    return start < end && range !== undefined && range.start < end;
  }

  /** Whether the set holds all of these groups. */
  covers({ start, end }: GroupRange): boolean {
    const range = this.#ranges[this.#firstEndingAt(start + 1)];
    return start >= end || (range !== undefined && range.start <= start && range.end >= end);
  }

  /** Returns the parts of the given range that the set does not hold. */
  missingIn({ start, end }: GroupRange): GroupRange[] {
    const missing: GroupRange[] = [];
    let next = start;
    for (let index = this.#firstEndingAt(start + 1); next < end; index += 1) {
      const range = this.#ranges[index];
      const gapEnd = Math.min(end, range?.start ?? end);
      if (gapEnd > next) missing.push({ start: next, end: gapEnd });
      next = range?.end ?? end;
    }
    return missing;
  }

  /** Returns the intersection of the two sets. */
  common(other: GroupRanges): GroupRanges {
    const shared = new GroupRanges();
    for (const { start, end } of this.#ranges) shared.addAll(other.heldIn({ start, end }));
    return shared;
  }

  /** Yields the parts of the given range that the set holds, in order. */
  *heldIn({ start, end }: GroupRange): Generator<GroupRange, undefined> {
    if (start >= end) return;
    for (let index = this.#firstEndingAt(start + 1); ; index += 1) {
      const range = this.#ranges[index];
      if (range === undefined || range.start >= end) return;
      yield { start: Math.max(start, range.start), end: Math.min(end, range.end) };
    }
  }

  /** Returns the index of the first range whose `end` is at least `group`. */
  #firstEndingAt(group: number): number {
    return firstWhere(this.#ranges, ({ end }) => end >= group);
  }
}
