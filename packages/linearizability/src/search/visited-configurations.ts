import { assert, at } from "../assert.ts";
import { mixBits } from "./operation-set.ts";

const WORDS_INITIAL = 1_024;
const NO_RECORD = -1;
const RECORD_HEADER_WORDS = 5;

interface HashedSet {
  readonly words: Int32Array;
  readonly hash: number;
}

/** The operations that are in the order so far, and the state that they lead to. */
export interface Configuration {
  readonly completed: HashedSet;
  readonly pending: Pick<HashedSet, "words">;
  readonly stateId: number;
  /** The first completed operation that is not in the order. */
  readonly firstOpen: number;
  /** The last completed operation that is in the order. */
  readonly lastPlaced: number;
}

/**
 * Remembers the configurations that the search has entered (Lowe 2017). A configuration that differs from a remembered
 * one only by more pending operations is covered by it: every continuation from there also works from the remembered
 * one.
 *
 * For the completed operations, only the words from `firstOpen` to `lastPlaced` are stored. Their number depends on how
 * many calls overlap, not on the length of the history. Records lie in one array and are chained by hash. A record
 * holds: next record, state, first stored word, count of stored words, count of words of the pending operations, then
 * the words.
 */
export class VisitedConfigurations {
  readonly #firstByHash = new Map<number, number>();
  #records = new Int32Array(WORDS_INITIAL);
  #end = 0;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /**
   * Remembers a configuration, unless an earlier one covers it.
   * @returns false if an earlier configuration covers this one
   */
  enter(configuration: Configuration): boolean {
    const { completed, stateId } = configuration;
    const hash = (completed.hash ^ mixBits(stateId)) >>> 1;
    const first = this.#firstByHash.get(hash) ?? NO_RECORD;
    for (let record = first; record !== NO_RECORD; record = at(this.#records, record)) {
      if (this.#covers(record, configuration)) return false;
    }
    this.#firstByHash.set(hash, this.#append(configuration, first));
    return true;
  }

  #covers(record: number, { completed, pending, stateId, firstOpen, lastPlaced }: Configuration): boolean {
    const records = this.#records;
    const firstWord = firstOpen >>> 5;
    const wordCount = storedWordCount(firstOpen, lastPlaced);
    if (at(records, record + 1) !== stateId || at(records, record + 2) !== firstWord) return false;
    if (at(records, record + 3) !== wordCount) return false;
    let position = record + RECORD_HEADER_WORDS;
    for (let word = 0; word < wordCount; word += 1) {
      if (at(records, position) !== at(completed.words, firstWord + word)) return false;
      position += 1;
    }
    const pendingCount = at(records, record + 4);
    for (let word = 0; word < pendingCount; word += 1) {
      if ((at(records, position) & ~at(pending.words, word)) !== 0) return false;
      position += 1;
    }
    return true;
  }

  #append({ completed, pending, stateId, firstOpen, lastPlaced }: Configuration, next: number): number {
    const wordCount = storedWordCount(firstOpen, lastPlaced);
    const firstWord = firstOpen >>> 5;
    const pendingCount = usedWordCount(pending.words);
    const record = this.#reserve(RECORD_HEADER_WORDS + wordCount + pendingCount);
    const records = this.#records;
    records.set([next, stateId, firstWord, wordCount, pendingCount], record);
    let position = record + RECORD_HEADER_WORDS;
    for (let word = 0; word < wordCount; word += 1) records[position++] = at(completed.words, firstWord + word);
    for (let word = 0; word < pendingCount; word += 1) records[position++] = at(pending.words, word);
    this.#count += 1;
    return record;
  }

  #reserve(wordCount: number): number {
    const record = this.#end;
    this.#end += wordCount;
    assert(this.#end < 2 ** 31, "the configurations fit into one array");
    if (this.#end > this.#records.length) {
      const grown = new Int32Array(Math.max(2 * this.#records.length, this.#end));
      grown.set(this.#records);
      this.#records = grown;
    }
    return record;
  }
}

function storedWordCount(firstOpen: number, lastPlaced: number): number {
  return Math.max(0, (lastPlaced >>> 5) - (firstOpen >>> 5) + 1);
}

function usedWordCount(words: Int32Array): number {
  let count = words.length;
  while (count > 0 && words[count - 1] === 0) count -= 1;
  return count;
}
