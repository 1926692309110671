import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { RowRange, SortedRow, SortedStore } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";

type RowChange = (rows: MemoryStore) => void;

const SYNC_MS_MAX = 20;

/** The simulated disk of a shared document. A power cut keeps only a random prefix of the unsynced transactions. */
export class DocumentDisk {
  readonly #random: SeededRandom;
  readonly #sleep: (delayMs: number) => Promise<void>;
  readonly #transactions: (readonly RowChange[])[] = [];
  #syncedCount = 0;
  #opened: DocumentRows | undefined;

  constructor(random: SeededRandom, sleep: (delayMs: number) => Promise<void>) {
    this.#random = random;
    this.#sleep = sleep;
  }

  open(): SortedStore {
    const rows = new MemoryStore();
    for (const change of this.#transactions.flat()) change(rows);
    const onCommit = (changes: readonly RowChange[]): void => void this.#transactions.push(changes);
    this.#opened = new DocumentRows(rows, onCommit, () => this.sync());
    return this.#opened;
  }

  cutPower(): void {
    this.#opened?.end();
    // Forgetting the open store makes a sync that is still under way have no effect.
    this.#opened = undefined;
    const unsyncedCount = this.#transactions.length - this.#syncedCount;
    this.#transactions.length = this.#syncedCount + this.#random.below(unsyncedCount + 1);
    this.#syncedCount = this.#transactions.length;
  }

  async sync(): Promise<void> {
    const [opened, count] = [this.#opened, this.#transactions.length];
    await this.#sleep(this.#random.below(SYNC_MS_MAX));
    if (opened === this.#opened) this.#syncedCount = Math.max(this.#syncedCount, count);
  }
}

/** A document's store on the simulated disk. After `end`, which a power cut calls, every read and write throws. */
class DocumentRows implements SortedStore {
  readonly #rows: MemoryStore;
  readonly #onCommit: (changes: readonly RowChange[]) => void;
  readonly #sync: () => Promise<void>;
  #changes: RowChange[] = [];
  #isOver = false;

  constructor(rows: MemoryStore, onCommit: (changes: readonly RowChange[]) => void, sync: () => Promise<void>) {
    this.#rows = rows;
    this.#onCommit = onCommit;
    this.#sync = sync;
  }

  end(): void {
    this.#isOver = true;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#assertThere();
    return this.#rows.get(key);
  }

  range(range: RowRange): readonly SortedRow[] {
    this.#assertThere();
    return this.#rows.range(range);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    const [keyBytes, valueBytes] = [Uint8Array.from(key), Uint8Array.from(value)];
    this.#change((rows) => rows.put(keyBytes, valueBytes));
  }

  delete(key: Uint8Array): void {
    const keyBytes = Uint8Array.from(key);
    this.#change((rows) => rows.delete(keyBytes));
  }

  transaction<Result>(run: () => Result): Result {
    this.#assertThere();
    const result = run();
    this.#onCommit(this.#changes);
    this.#changes = [];
    return result;
  }

  async flush(): Promise<void> {
    this.#assertThere();
    await this.#sync();
    this.#assertThere();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #change(change: RowChange): void {
    this.#assertThere();
    change(this.#rows);
    this.#changes.push(change);
  }

  #assertThere(): void {
    if (this.#isOver) throw new AspenError("unavailable", "the power was cut");
  }
}
