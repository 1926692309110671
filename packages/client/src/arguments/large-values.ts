/**
 * Replaces large values in a command by references to blobs, and references in results by what they name.
 *
 * Invariants
 * CZ1  Values that must be stored are durable on enough members before the command is sent.
 * CZ2  A value that looks like a reference is stored as a blob, even a small one, so that it is never taken for one.
 * CZ3  Equal values have equal references. So comparisons by `=` need only the hash of a large value, which is not sent.
 */
import { Blake3, BlobHasher } from "@aspenjs/blobs/internal";
import {
  decodeValueBlob,
  limits,
  type KeyChange,
  type KeyValueEntry,
  type ValueCompare,
  type WriteCommand,
  type WriteResult,
} from "@aspenjs/kv";
import {
  assertWriteCommand,
  encodeValueBlob,
  mapCommandValues,
  mapResult,
  visitCommandValues,
  withValueBlob,
  type FieldMap,
  type ValueUse,
} from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { copyOf } from "./copy-argument.ts";

interface KeyUse {
  readonly use: ValueUse;
  readonly key: string;
}
type ValueUses = Map<Uint8Array, KeyUse>;

export interface LargeValueCalls {
  /** Stores a large value as a blob. */
  readonly store: (value: Uint8Array) => Promise<ValueBlob>;
  /** Reads the entry of a key as the nodes store it, without fetching the content of a large value. */
  readonly find: (key: string) => Promise<KeyValueEntry | undefined>;
}

/**
 * A placeholder hash. All hashes have this length, so a command can be checked for its size before its blobs are
 * stored.
 */
const SOME_HASH = "0".repeat(64);

const NO_COMPARES: readonly ValueCompare[] = [];

function isLarge(value: Uint8Array, inlineBytesMax: number): boolean {
  return value.byteLength > inlineBytesMax || decodeValueBlob(value) !== undefined;
}

/**
 * Stores the large values of a command as blobs, and resolves with the command with references in their place. Returns
 * `undefined` if the command has no large value, and compares no value by order. The command is validated first, so that
 * nothing is stored for an invalid one.
 * @throws AspenError
 */
export function withoutLargeValues(
  command: WriteCommand,
  inlineBytesMax: number,
  calls: LargeValueCalls,
): Promise<WriteCommand> | undefined {
  const large = largeValuesOf(command, inlineBytesMax);
  const ordered = orderComparesOf(command);
  if (large === undefined && ordered.length === 0) return undefined;
  const uses: ValueUses = large ?? new Map();
  const placeholderOf = ({ byteLength }: Uint8Array) => encodeValueBlob({ hash: SOME_HASH, byteLength });
  assertWriteCommand(mapCommandValues(command, (value) => (uses.has(value) ? placeholderOf(value) : value)));
  const withLargeOperand = ordered.find(({ value }) => uses.has(value));
  if (withLargeOperand !== undefined) throw orderRefusal(withLargeOperand);
  // The upload takes a while, in which the application may reuse its buffers.
  const copy = copyOf(command, new Map());
  return replaceValues(copy, largeValuesOf(copy, inlineBytesMax) ?? uses, calls);
}

function largeValuesOf(command: WriteCommand, inlineBytesMax: number): ValueUses | undefined {
  let values: ValueUses | undefined;
  visitCommandValues(command, (value, use, key) => {
    if (!(value instanceof Uint8Array) || !isLarge(value, inlineBytesMax)) return;
    values ??= new Map();
    if (values.get(value)?.use !== "stored") values.set(value, { use, key });
  });
  return values;
}

async function replaceValues(
  command: WriteCommand,
  values: ValueUses,
  { store, find }: LargeValueCalls,
): Promise<WriteCommand> {
  const references = new Map<Uint8Array, Uint8Array>();
  // All reads begin at once, because a read that began after the write had taken its place in the queue would wait for
  // that write.
  const compared = [...values].filter(([, { use }]) => use !== "stored");
  await Promise.all([
    ...compared.map(async ([value, { key }]) => {
      if (!(await isInline(value, key, find))) references.set(value, encodeValueBlob(blobOf(value)));
    }),
    ...orderComparesOf(command).map(async (compare) => {
      if ((await find(compare.key))?.blob !== undefined) throw orderRefusal(compare);
    }),
  ]);
  for (const [value, { use }] of values) {
    if (use === "stored") references.set(value, encodeValueBlob(await store(value)));
  }
  const replaced = mapCommandValues(command, (value) => references.get(value) ?? value);
  assertWriteCommand(replaced);
  return replaced;
}

/**
 * Whether the key's current value is stored inline, not as a blob. A comparison must use the same form as the stored
 * value (CZ3), and a value of up to 1 MiB can be stored in either form, depending on the limit at the time of its write.
 */
async function isInline(value: Uint8Array, key: string, find: LargeValueCalls["find"]): Promise<boolean> {
  if (value.byteLength > limits.valueBytesMax || decodeValueBlob(value) !== undefined) return false;
  const entry = await find(key);
  return entry !== undefined && entry.blob === undefined;
}

/** Returns the comparisons of values by `<` or `>`, including those of nested transactions. */
function orderComparesOf(command: WriteCommand): readonly ValueCompare[] {
  if (command.kind !== "transaction") return NO_COMPARES;
  const found: ValueCompare[] = [];
  for (const compare of command.compares) {
    if (compare.target === "value" && !"!=".includes(compare.operator)) found.push(compare);
  }
  for (const branch of [command.success, command.failure]) {
    for (const step of branch) if (step.kind === "transaction") found.push(...orderComparesOf(step));
  }
  return found;
}

/** The state machine knows only the hash of a large value, so it would compare the hash instead. */
function orderRefusal({ key, operator }: ValueCompare): AspenError {
  const message = `a large value can be compared by = and !=, not by ${operator}`;
  return new AspenError("invalid_request", message, { details: { key } });
}

function blobOf(value: Uint8Array): ValueBlob {
  const hasher = new BlobHasher(new Blake3());
  hasher.update(value);
  return { hash: bytesToHex(hasher.finish().hash), byteLength: value.byteLength };
}

/** Decodes the blob references in the entries. Returns the given list itself if no entry has a large value. */
export function withValueBlobs(entries: readonly KeyValueEntry[]): readonly KeyValueEntry[] {
  return entries.some(({ value }) => decodeValueBlob(value) !== undefined) ? entries.map(withValueBlob) : entries;
}

export function changesWithValueBlobs(changes: readonly KeyChange[]): readonly KeyChange[] {
  return changes.map((change) => {
    const before = change.previous === undefined ? {} : { previous: withValueBlob(change.previous) };
    return change.kind === "put"
      ? { ...change, entry: withValueBlob(change.entry), ...before }
      : { ...change, ...before };
  });
}

const WITH_VALUE_BLOBS: FieldMap = { entry: withValueBlob };

export function resultWithValueBlobs(result: WriteResult): WriteResult {
  return mapResult(result, WITH_VALUE_BLOBS);
}
