import { limits, type KeyRange, type LeaseBinding, type TransactionOperation } from "@aspenjs/kv";
import { assertKeyRange } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { parseCount } from "../../../arguments/arg-parser.ts";
import { parseLeaseId, parseTimeToLive } from "../../../arguments/lease-argument.ts";
import { shortText, type LineScanner, type Word } from "./line-scanner.ts";

/** The arguments and flags of an operation. */
interface OperationSyntax {
  /** The names of the positional arguments, for error messages. */
  readonly positionals: readonly string[];
  readonly positionalsMin: number;
  readonly flags: readonly string[];
  /** The flags that take a value. */
  readonly valueFlags: readonly string[];
  build(line: OperationLine): TransactionOperation;
}

/** The words of one operation, sorted into positional arguments and flags. Each word has its offset, for errors. */
interface OperationLine {
  readonly scanner: LineScanner;
  readonly positionals: readonly Word[];
  /** The flags by name, each with its value. A flag that takes no value has an empty word. */
  readonly flags: ReadonlyMap<string, Word>;
}

/** The flag of `del` that selects all keys, so that the operation needs no key argument. */
const ALL_FLAG = "--all";
const PREVIOUS_VALUE_FLAGS = ["--prev-kv", "--prev"];
/** Flags that are valid for ranges only. */
const RANGE_FLAGS = ["--limit", "--keys-only", "--count-only", "--reverse"];
const DASH = 0x2d;
const EQUALS_SIGN = 0x3d;
const NO_BYTES = new Uint8Array();

const OPERATIONS: ReadonlyMap<string, OperationSyntax> = new Map([
  [
    "put",
    {
      positionals: ["a key", "a value"],
      positionalsMin: 2,
      flags: ["--lease", "--ttl", "--keep-lifetime", ...PREVIOUS_VALUE_FLAGS],
      valueFlags: ["--lease", "--ttl"],
      build: putOperation,
    },
  ],
  [
    "get",
    {
      positionals: ["a key", "the end of a range"],
      positionalsMin: 1,
      flags: ["--prefix", ...RANGE_FLAGS],
      valueFlags: ["--limit"],
      build: getOperation,
    },
  ],
  [
    "del",
    {
      positionals: ["a key", "the end of a range"],
      positionalsMin: 1,
      flags: ["--prefix", ALL_FLAG, ...PREVIOUS_VALUE_FLAGS],
      valueFlags: [],
      build: deleteOperation,
    },
  ],
]);

/** Parses `put KEY VALUE`, `get KEY` or `del KEY` with flags. @throws UsageError */
export function parseOperation(scanner: LineScanner): TransactionOperation {
  const at = scanner.position();
  const name = scanner.word();
  const syntax = OPERATIONS.get(shortText(name?.bytes ?? NO_BYTES));
  if (syntax === undefined) throw scanner.unexpected(at, "put, get or del");
  return syntax.build(parseParts(scanner, syntax));
}

/**
 * Sorts the words of a line into arguments and flags. It fails at the first surplus argument, so that a very long line
 * cannot use much memory.
 */
function parseParts(scanner: LineScanner, syntax: OperationSyntax): OperationLine {
  const positionals: Word[] = [];
  const flags = new Map<string, Word>();
  let flagsEnded = false;
  for (let word = scanner.word(); word !== undefined; word = scanner.word()) {
    if (flagsEnded || !isFlag(word)) {
      if (positionals.length === syntax.positionals.length) throw scanner.unexpected(word.at, "the end of the line");
      positionals.push(word);
    } else if (word.bytes.byteLength === 2 && word.bytes[1] === DASH) {
      flagsEnded = true;
    } else {
      parseFlag(scanner, syntax, word, flags);
    }
  }
  if (positionals.length < syntax.positionalsMin && !flags.has(ALL_FLAG)) {
    throw scanner.unexpected(scanner.position(), syntax.positionals[positionals.length] ?? "");
  }
  return { scanner, positionals, flags };
}

function isFlag({ bytes }: Word): boolean {
  return bytes[0] === DASH && bytes.byteLength > 1;
}

function parseFlag(scanner: LineScanner, syntax: OperationSyntax, { at, bytes }: Word, flags: Map<string, Word>): void {
  const equals = bytes.indexOf(EQUALS_SIGN);
  const name = shortText(equals === -1 ? bytes : bytes.subarray(0, equals));
  if (!syntax.flags.includes(name)) {
    throw scanner.unexpected(
      at,
      `one of the flags ${syntax.flags.join(", ")}, or -- before an argument that starts with a dash`,
    );
  }
  if (flags.has(name)) throw scanner.error(at, `duplicate flag ${name}`);
  const takesValue = syntax.valueFlags.includes(name);
  if (!takesValue && equals !== -1) throw scanner.error(at, `${name} does not take a value`);
  const given = equals === -1 ? NO_BYTES : bytes.subarray(equals + 1);
  const value = takesValue && equals === -1 ? scanner.word() : { at, bytes: given };
  if (value === undefined) throw scanner.unexpected(scanner.position(), `a value for ${name}`);
  flags.set(name, value);
}

function putOperation({ scanner, positionals, flags }: OperationLine): TransactionOperation {
  const [key, value] = positionals;
  assert(key !== undefined && value !== undefined, "a put has a key and a value");
  return {
    kind: "set",
    key: scanner.key(key),
    value: value.bytes,
    ...leaseBinding(scanner, flags),
    ...previousOption(flags),
  };
}

function leaseBinding(scanner: LineScanner, flags: ReadonlyMap<string, Word>): LeaseBinding {
  const lease = flags.get("--lease");
  const ttl = flags.get("--ttl");
  if (lease !== undefined && ttl !== undefined) {
    const at = Math.max(lease.at, ttl.at);
    throw scanner.error(at, "--lease and --ttl exclude each other");
  }
  const keep = flags.get("--keep-lifetime");
  if (keep !== undefined) {
    if ((lease ?? ttl) !== undefined) throw scanner.error(keep.at, "--keep-lifetime excludes --lease and --ttl");
    return { keepLifetime: true };
  }
  if (lease !== undefined) {
    return { leaseId: scanner.check(lease.at, () => parseLeaseId(shortText(lease.bytes))) };
  }
  if (ttl === undefined) return {};
  return { ttlMs: scanner.check(ttl.at, () => parseTimeToLive(shortText(ttl.bytes))) };
}

function getOperation(line: OperationLine): TransactionOperation {
  const { scanner, flags } = line;
  const range = keyRange(line);
  if (range === undefined) {
    const surplus = RANGE_FLAGS.find((name) => flags.has(name));
    const at = flags.get(surplus ?? "")?.at;
    if (at !== undefined) throw scanner.error(at, `${surplus} requires --prefix or the end of a range`);
    return { kind: "get", key: onlyKey(line) };
  }
  const limit = flags.get("--limit");
  const countOnly = flags.get("--count-only");
  if (limit !== undefined && countOnly !== undefined) {
    throw scanner.error(Math.max(limit.at, countOnly.at), "--limit and --count-only exclude each other");
  }
  return {
    kind: "scan",
    range,
    ...(limit === undefined ? {} : { limit: scanLimit(scanner, limit) }),
    ...(countOnly === undefined ? {} : { limit: 0 }),
    ...(flags.has("--reverse") ? { reverse: true } : {}),
    ...(flags.has("--keys-only") ? { keysOnly: true } : {}),
  };
}

function scanLimit(scanner: LineScanner, { at, bytes }: Word): number {
  return scanner.check(at, () => parseCount(shortText(bytes), 1, limits.scanLimitMax));
}

function deleteOperation(line: OperationLine): TransactionOperation {
  const { scanner, flags, positionals } = line;
  const previous = previousOption(flags);
  const all = flags.get(ALL_FLAG);
  if (all !== undefined) {
    if (positionals.length > 0 || flags.has("--prefix")) {
      throw scanner.error(all.at, "--all excludes a key and --prefix");
    }
    return { kind: "deleteRange", range: { kind: "prefix", prefix: "" }, all: true, ...previous };
  }
  const range = keyRange(line);
  // An empty text is more likely an unset variable in a script than a request to delete everything.
  if (range?.kind === "prefix" && range.prefix === "") {
    throw scanner.error(positionals[0]?.at ?? 0, "an empty prefix matches every key; use del --all to delete all keys");
  }
  if (range?.kind === "range" && range.start === "") {
    const remedy = "name the first key, or use del --all to delete all keys";
    throw scanner.error(positionals[0]?.at ?? 0, `an empty start is before every key; ${remedy}`);
  }
  if (range !== undefined) return { kind: "deleteRange", range, ...previous };
  return { kind: "delete", key: onlyKey(line), ...previous };
}

function onlyKey({ scanner, positionals: [key] }: OperationLine): string {
  assert(key !== undefined, "there is a key");
  return scanner.key(key);
}

/** Returns the prefix or range that the operation names, or `undefined` if it names a single key. */
function keyRange({ scanner, positionals, flags }: OperationLine): KeyRange | undefined {
  const [first, end] = positionals;
  assert(first !== undefined, "there is a key");
  const isPrefix = flags.has("--prefix");
  if (end !== undefined && isPrefix) {
    throw scanner.error(end.at, "--prefix and the end of a range exclude each other");
  }
  if (end === undefined && !isPrefix) return undefined;
  const start = scanner.text(first);
  const range: KeyRange =
    end === undefined ? { kind: "prefix", prefix: start } : { kind: "range", start, end: scanner.text(end) };
  scanner.check(first.at, () => assertKeyRange(range));
  return range;
}

function previousOption(flags: ReadonlyMap<string, Word>): { readonly returnPrevious?: true } {
  return PREVIOUS_VALUE_FLAGS.some((name) => flags.has(name)) ? { returnPrevious: true } : {};
}
