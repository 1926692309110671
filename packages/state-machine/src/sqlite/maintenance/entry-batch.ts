/** Entries for a new state file, in a form that is cheap to send to the thread that inserts them. */
import type { KeyValueEntry } from "@aspenjs/kv";
import { freeBytes } from "@aspenjs/runtime/internal";
import { entryChecksum } from "../database/checksums.ts";
import { insertRows } from "../database/entry-writer.ts";
import { openBuilder } from "../database/open-database.ts";
import { withDatabase } from "../database/state-files.ts";
import type { Cell } from "../database/statements.ts";

const ENTRIES_MAX = 16_384;
const BYTES_MAX = 4 * 1_048_576;
/**
 * Each entry takes eight numbers: its two revisions, its version, its lease id or 0, its checksum, its time to live
 * and deadline or 0, and the offset at which its value ends.
 */
const NUMBERS = 8;

export interface PackedEntries {
  readonly keys: readonly string[];
  readonly numbers: Float64Array<ArrayBuffer>;
  readonly values: Uint8Array<ArrayBuffer>;
}

export class EntryBatch {
  readonly #keys: string[] = [];
  readonly #numbers = new Float64Array(NUMBERS * ENTRIES_MAX);
  readonly #values: Uint8Array<ArrayBuffer>;
  #keyUnits = 0;
  #valueBytes = 0;

  /** @param bytesMin the room that the first entry needs, which may exceed the usual size of a batch */
  constructor(bytesMin = 0) {
    this.#values = new Uint8Array(Math.max(BYTES_MAX, bytesMin));
  }

  get byteLength(): number {
    return this.#keyUnits + this.#valueBytes;
  }

  get packed(): PackedEntries {
    return { keys: this.#keys, numbers: this.#numbers, values: this.#values };
  }

  hasRoomFor({ key, value }: KeyValueEntry): boolean {
    const byteLength = this.byteLength + key.length + value.byteLength;
    return this.#keys.length < ENTRIES_MAX && byteLength <= this.#values.byteLength;
  }

  add(entry: KeyValueEntry): void {
    const numbers = this.#numbers;
    const at = NUMBERS * this.#keys.length;
    this.#keys.push(entry.key);
    this.#values.set(entry.value, this.#valueBytes);
    this.#keyUnits += entry.key.length;
    this.#valueBytes += entry.value.byteLength;
    numbers[at] = entry.createRevision;
    numbers[at + 1] = entry.modRevision;
    numbers[at + 2] = entry.version;
    numbers[at + 3] = entry.leaseId ?? 0;
    // The checksum is computed on this thread, because the thread that inserts the entries is the busier one.
    numbers[at + 4] = entryChecksum(entry);
    numbers[at + 5] = entry.expiry?.ttlMs ?? 0;
    numbers[at + 6] = entry.expiry?.deadlineMs ?? 0;
    numbers[at + 7] = this.#valueBytes;
  }
}

/** Inserts a batch of entries into a state file that is being built. After an error the file must be discarded. */
export function insertPacked(path: string, { keys, numbers, values }: PackedEntries): undefined {
  const cellsOf = (row: number): Cell[] => {
    const at = NUMBERS * row;
    const value = values.subarray(row === 0 ? 0 : numbers[at - 1], numbers[at + 7]);
    return [
      numbers[at],
      numbers[at + 1],
      numbers[at + 2],
      numbers[at + 3] || null,
      numbers[at + 4],
      value,
      numbers[at + 5] || null,
      numbers[at + 6] || null,
      keys[row],
    ] as Cell[];
  };
  withDatabase(openBuilder(path), (database) =>
    database.transaction(() => insertRows(database, keys.keys(), cellsOf))(),
  );
  freeBytes(values);
  return undefined;
}
