import type { KeyValueStateMachine } from "@aspenjs/kv";
import { limits } from "../../../limits.ts";
import type { KeyComparison } from "./key-comparison.ts";

const PAGE_KEYS = 500;
/** How many pages of keys are read in one turn of the event loop. */
const TURN_PAGES = 4;

/** Yields pages of the keys under a prefix, first from the cluster's state and then from the documents. */
type Scan = Generator<readonly string[], void>;

/**
 * The keys that an export or import still has to compare: single keys, and whole prefixes, which are read page by page.
 */
export class PendingKeys {
  readonly #comparison: KeyComparison;
  readonly #machine: KeyValueStateMachine;
  readonly #nowMs: () => number;
  readonly #keys = new Set<string>();
  readonly #later = new Map<string, number>();
  #scans: Scan[] = [];

  constructor(comparison: KeyComparison, machine: KeyValueStateMachine, nowMs: () => number) {
    this.#comparison = comparison;
    this.#machine = machine;
    this.#nowMs = nowMs;
  }

  /**
   * The number of pending keys. A prefix that is still being read counts as one, because its keys are not known yet.
   */
  get count(): number {
    return this.#keys.size + this.#later.size + this.#scans.length;
  }

  get isFull(): boolean {
    return this.#keys.size >= limits.transferPendingKeysMax;
  }

  /** Whether `take` returns keys now. */
  get hasDue(): boolean {
    return this.#keys.size + this.#scans.length > 0;
  }

  add(keys: readonly string[]): void {
    for (const key of keys) this.#keys.add(key);
  }

  addLater(keys: readonly string[], atMs: number): void {
    for (const key of keys) this.#later.set(key, atMs);
  }

  addPrefix(prefix: string): void {
    const prefixes = this.#comparison.prefixes.flatMap((own) => {
      if (own.startsWith(prefix)) return [own];
      return prefix.startsWith(own) ? [prefix] : [];
    });
    for (const below of new Set(prefixes)) this.#scans.push(this.#scan(below));
  }

  addAll(): void {
    this.#scans = this.#comparison.prefixes.map((prefix) => this.#scan(prefix));
  }

  take(countMax: number): readonly string[] {
    const nowMs = this.#nowMs();
    for (const [key, atMs] of this.#later) {
      if (atMs > nowMs) continue;
      this.#later.delete(key);
      this.#keys.add(key);
    }
    for (let pages = 0; this.#keys.size < countMax && pages < TURN_PAGES; pages += 1) {
      const [scan] = this.#scans;
      if (scan === undefined) break;
      const page = scan.next();
      if (page.done === true) this.#scans.shift();
      else this.add(page.value.filter((key) => this.#comparison.concerns(key)));
    }
    const taken = [...this.#keys].slice(0, countMax);
    for (const key of taken) this.#keys.delete(key);
    return taken;
  }

  /**
   * Yields the keys under a prefix, from the cluster's state and then from the documents. A key that changes during the
   * scan may be missed, but its change makes it pending anyway.
   */
  *#scan(prefix: string): Scan {
    const range = { kind: "prefix", prefix } as const;
    for (let after: string | undefined; ;) {
      const page = this.#machine.scan({ range, limit: PAGE_KEYS, reverse: false, keysOnly: true, after });
      yield page.entries.map(({ key }) => key);
      after = page.entries.at(-1)?.key;
      if (!page.isTruncated) break;
    }
    for (const { document } of this.#comparison.documents) {
      for (let after: string | undefined; ;) {
        const values = document.list({ prefix, limit: PAGE_KEYS, ...(after === undefined ? {} : { after }) });
        yield values.map(({ key }) => key);
        after = values.at(-1)?.key;
        if (values.length < PAGE_KEYS) break;
      }
    }
  }
}
