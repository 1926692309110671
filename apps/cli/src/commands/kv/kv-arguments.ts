import { limits as apiLimits, type KeyRange } from "@aspenjs/kv";
import { encodeText, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { openLocalSource } from "../../content/local-source.ts";
import { PieceReader } from "../../content/piece-reader.ts";
import { limits } from "../../limits.ts";
import type { Host } from "../../terminal/host.ts";

/** A string that sorts after every key: it repeats the highest code point, and is longer than a key may be. */
const AFTER_ALL_KEYS = "\u{10FFFF}".repeat(Math.floor(apiLimits.keyBytesMax / 4) + 1);

/**
 * Builds a key range from a prefix, or from a start and an end. With none of them, the range has all keys.
 * @throws UsageError if they conflict
 */
export function keyRangeOf(prefix: string | undefined, start: string | undefined, end: string | undefined): KeyRange {
  if (start === undefined && end === undefined) return { kind: "prefix", prefix: prefix ?? "" };
  if (prefix !== undefined) throw new UsageError("specify either a prefix or --start and --end");
  if (end === "") throw new UsageError("no key is before an empty --end; omit it to include the last key");
  return { kind: "range", start: start ?? "", end: end ?? AFTER_ALL_KEYS };
}

/** The value of `--prefix`: a prefix, or `true` if the option has none, as in `get user/ --prefix` of etcdctl. */
export type PrefixOption = string | true | undefined;

export interface KeysOrPrefix {
  readonly keys: readonly string[];
  readonly prefix: string | undefined;
}

/**
 * Separates keys from a prefix. If `--prefix` has no value, as in etcdctl, the only argument is the prefix.
 * @throws UsageError if there is not exactly one argument then
 */
export function keysOrPrefix(keys: readonly string[], option: PrefixOption): KeysOrPrefix {
  if (option !== true) return { keys, prefix: option };
  const [prefix, ...others] = keys;
  if (prefix !== undefined && others.length === 0) return { keys: [], prefix };
  throw new UsageError("--prefix takes one prefix, as in --prefix user/");
}

/**
 * Returns the value argument. If it is `-` or missing, reads standard input, byte for byte.
 * @throws AspenError `value_too_large`, as soon as the input exceeds what this command keeps in memory
 */
export async function readValue(text: string | undefined, host: Host): Promise<Uint8Array> {
  if (text !== undefined && text !== "-") return encodeText(text);
  const source = await openLocalSource("-", host);
  const max = limits.valueInMemoryBytesMax;
  const value = await new PieceReader(source.pieces()).takeAll(max + 1);
  if (value.byteLength <= max) return value;
  const message = `the value exceeds ${max} bytes; "aspen kv put" takes values of any size`;
  throw new AspenError("value_too_large", message, { details: { max } });
}
