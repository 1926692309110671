/** A search with at least this many seeds fails if an event that its runs count has never happened. */
export const COVERING_SEEDS_MIN = 100;

/** How often each event has happened in the runs of a search. */
export class Tally {
  readonly #events = new Map<string, { readonly count: number; readonly seedCount: number }>();
  #seedCount = 0;

  add(counts: Readonly<Record<string, number>>): void {
    this.#seedCount += 1;
    for (const [name, added] of Object.entries(counts)) {
      const { count = 0, seedCount = 0 } = this.#events.get(name) ?? {};
      this.#events.set(name, { count: count + added, seedCount: seedCount + Number(added > 0) });
    }
  }

  /** The events that never happened, although there were enough seeds. */
  get missed(): readonly string[] {
    if (this.#seedCount < COVERING_SEEDS_MIN) return [];
    return [...this.#events].flatMap(([name, { count }]) => (count === 0 ? name : []));
  }

  table(): string {
    const row = (count: number | string, seedCount: number | string, name: string): string =>
      `${String(count).padStart(9)} ${String(seedCount).padStart(6)} ${name}`;
    const events = [...this.#events].toSorted(([left], [right]) => (left < right ? -1 : 1));
    const rows = events.map(([name, { count, seedCount }]) => row(count, seedCount, name));
    return [row("times", "seeds", "event"), ...rows].join("\n");
  }
}
