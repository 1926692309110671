import type { Compare, KeyRange, LogAction, LogRecord, TransactionOperation } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { decodeLogStreamEvent, encodeLogCommand, encodeLogStreamEvent } from "@aspenjs/protocol/internal";
import { expect } from "vitest";
import { LogFilter, recordsOf } from "../../src/features/streams/log/log-filter.ts";

/** A key or bound with a mark that occurs nowhere else. */
interface Marked {
  readonly text: string;
  readonly mark: string;
}

interface Draw {
  readonly action: LogAction;
  /** Keys. The value of each contains its mark too. */
  readonly keys: readonly Marked[];
  readonly bounds: readonly Marked[];
}

/** Draws actions whose keys, values and bounds have numbered marks. */
class ActionGenerator {
  readonly keys: Marked[] = [];
  readonly bounds: Marked[] = [];
  readonly #random: SeededRandom;
  #marks = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  draw(): Draw {
    const kind = this.#random.pick(["set", "delete", "swap", "drop", "pairs", "keys", "range", "transaction"] as const);
    const action = this.#actionOf(kind);
    return { action, keys: this.keys, bounds: this.bounds };
  }

  #actionOf(kind: string): LogAction {
    switch (kind) {
      case "set":
      case "delete":
        return this.#point(kind);
      case "swap":
        return { kind: "compareAndSwap", ...this.#pair(), expected: { kind: "absent" } };
      case "drop": {
        const { key, value } = this.#pair();
        return { kind: "compareAndDelete", key, expected: { kind: "value", value } };
      }
      case "pairs":
        return { kind: "setMulti", pairs: this.#list(() => this.#pair(), 1) };
      case "keys":
        return { kind: "deleteMulti", keys: this.#list(() => this.#pair().key, 1) };
      case "range":
        return { kind: "deleteRange", range: this.#range() };
      default:
        return {
          kind: "transaction",
          compares: this.#list(() => this.#compare(), 1),
          success: this.#list(() => this.#operation(), 0),
          // Not in the same branch as keys: a valid transaction changes each key once.
          failure: this.#list((): TransactionOperation => ({ kind: "deleteRange", range: this.#range() }), 0),
        };
    }
  }

  #point(kind: "set" | "delete"): LogAction {
    const { key, value } = this.#pair();
    return kind === "set" ? { kind, key, value } : { kind, key };
  }

  #operation(): TransactionOperation {
    const kind = this.#random.pick(["get", "set", "delete", "scan"] as const);
    if (kind === "scan") return { kind, range: this.#range(), limit: 7 };
    const { key, value } = this.#pair();
    if (kind === "set") return { kind, key, value };
    return kind === "get" ? { kind, key } : { kind: "delete", key };
  }

  #compare(): Compare {
    const { key, value } = this.#pair();
    if (this.#random.below(2) === 0) return { key, target: "value", operator: "=", value };
    return { key, target: "version", operator: ">", number: 3 };
  }

  #range(): KeyRange {
    if (this.#random.below(2) === 0) return { kind: "prefix", prefix: this.#bound() };
    return { kind: "range", start: this.#bound(), end: this.#bound() };
  }

  #list<Item>(make: () => Item, countMin: number): Item[] {
    return Array.from({ length: this.#random.between(countMin, 4) }, make);
  }

  /** The value contains the mark of its key, since it must not be visible either. */
  #pair(): { readonly key: string; readonly value: Uint8Array } {
    const { text, mark } = this.#marked();
    this.keys.push({ text, mark });
    return { key: text, value: new TextEncoder().encode(`value ${mark}`) };
  }

  /** A bound with a mark, or without one, since a marked bound is rarely the prefix of a key. */
  #bound(): string {
    if (this.#random.below(2) === 0) return letters(this.#random);
    const marked = this.#marked();
    this.bounds.push(marked);
    return marked.text;
  }

  #marked(): Marked {
    this.#marks += 1;
    const mark = `<${this.#marks}>`;
    return { text: `${letters(this.#random)}${mark}`, mark };
  }
}

/** Up to three letters, so that many texts begin with others. */
function letters(random: SeededRandom): string {
  return Array.from({ length: random.below(4) }, () => random.pick(["a", "b", "c", "/"])).join("");
}

export function entryOf(action: LogAction): LogEntry {
  const session = { sessionId: 5, sequence: 6, acknowledgedThrough: 0 };
  const hasSession = !["openSession", "renewLeases", "expireLeases", "expireKeys", "extendLeases"].includes(
    action.kind,
  );
  const command = encodeLogCommand({ logTimeMs: 9, action, ...(hasSession ? { session } : {}) });
  return { index: 7, term: 2, payload: { kind: "command", command } };
}

export function bytesOf(record: LogRecord): Buffer {
  return Buffer.from(encodeLogStreamEvent({ kind: "record", record }));
}

/** KF1 for random actions: the encoded view contains the marks of all visible keys, and no others. */
export function checkLogFilter(seed: number, actionCount: number): void {
  const random = new SeededRandom(seed);
  for (let count = 0; count < actionCount; count += 1) {
    const { action, keys, bounds } = new ActionGenerator(random).draw();
    const record = recordsOf(entryOf(action))[0];
    expect(new LogFilter([]).view(record)).toEqual(record);
    const keyPrefixes = Array.from({ length: random.between(1, 3) }, () => letters(random));
    checkView(new LogFilter(keyPrefixes).view(record), { action, keys, bounds }, keyPrefixes);
  }
}

function checkView(view: LogRecord | undefined, { keys, bounds }: Draw, keyPrefixes: readonly string[]): void {
  const isVisible = ({ text }: Marked) => keyPrefixes.some((prefix) => text.startsWith(prefix));
  const visible = keys.filter(isVisible);
  if (view === undefined) {
    expect(visible).toEqual([]);
    return;
  }
  const bytes = bytesOf(view);
  expect(decodeLogStreamEvent(bytes)).toEqual({ kind: "record", record: view });
  for (const { mark } of visible) expect(bytes.includes(mark)).toBe(true);
  for (const { text, mark } of [...keys, ...bounds].filter((marked) => !isVisible(marked))) {
    expect(bytes.includes(mark), `${text} with the prefixes ${keyPrefixes.join()}`).toBe(false);
  }
  if (visible.length < keys.length) expect(view).toMatchObject({ isPartial: true });
}
