/** Turns the JSON objects that Consul and Redis export into keys and values. */
import { encodeText } from "@aspenjs/operator/internal";
import { badOutcome, pairOutcome, type RecordOutcome } from "./import-record.ts";
import { base64Field, fieldsOf, otherField, type Fields } from "./json-fields.ts";
import type { ObjectReader } from "./json-objects.ts";

/** What to do with values that are not text: the sets, lists and hashes of Redis, and other JSON. */
export const OTHER_TYPES = ["json", "skip"] as const;
export type OtherTypes = (typeof OTHER_TYPES)[number];

/** The fields of `consul kv export`, then those of Consul's HTTP API. */
export const CONSUL_FIELDS: ReadonlySet<string> = new Set(
  [
    ["key", "flags", "value", "namespace", "partition"],
    ["Key", "Flags", "Value", "Namespace", "Partition", "Session", "LockIndex", "CreateIndex", "ModifyIndex"],
  ].flat(),
);

const REDIS_FIELDS: ReadonlySet<string> = new Set(["db", "key", "ttl", "type", "value", "size"]);
const REDIS_TYPES: ReadonlySet<unknown> = new Set(["string", "list", "set", "zset", "hash", "stream", "none"]);
/**
 * The special answers of Redis's TTL command: -1 for a key that never expires, and -2 for a key that no longer exists.
 */
const TTL_NEVER = -1;
const TTL_GONE = -2;

/** Reads one entry from the output of `consul kv export`, or from the response of Consul's HTTP interface. */
export function consulOutcomes(text: Uint8Array): readonly RecordOutcome[] {
  const fields = fieldsOf(text);
  if (typeof fields === "string") return [badOutcome(fields)];
  const [keyName, valueName, flagsName] = "Key" in fields ? ["Key", "Value", "Flags"] : ["key", "value", "flags"];
  const key = fields[keyName];
  if (typeof key !== "string" || key === "") return [badOutcome(`the entry has no "${keyName}"`)];
  if (!(valueName in fields)) return [badOutcome(`the entry has no "${valueName}", which Consul always exports`)];
  const value = base64Field(fields, valueName);
  if (typeof value === "string") return [badOutcome(value)];
  const hasFlags = typeof fields[flagsName] === "number" && fields[flagsName] !== 0;
  return [pairOutcome({ key, value }, hasFlags ? { hasFlags } : {})];
}

/** Reads the lines of redis-dump, which must be of one database, or objects of names and values. */
export class RedisReader implements ObjectReader {
  readonly #format: "redis" | "redis-dump" | "object";
  readonly #otherTypes: OtherTypes | undefined;
  /**
   * Whether the objects are lines of redis-dump. With the format `redis` it is `undefined` until the first object
   * decides.
   */
  #isDump: boolean | undefined;
  #database: unknown;

  constructor(format: "redis" | "redis-dump" | "object", otherTypes: OtherTypes | undefined) {
    this.#format = format;
    this.#otherTypes = otherTypes;
    this.#isDump = format === "redis" ? undefined : format === "redis-dump";
  }

  object(text: Uint8Array): readonly RecordOutcome[] {
    const fields = fieldsOf(text);
    if (typeof fields === "string") return [badOutcome(fields)];
    const mayBeDump = "key" in fields && "value" in fields && REDIS_TYPES.has(fields["type"]);
    // A numeric `db` or `ttl` marks a line of redis-dump, because redis-cli prints all values of a hash as strings.
    const hasNumbers = typeof fields["db"] === "number" || typeof fields["ttl"] === "number";
    if (mayBeDump && hasNumbers && otherField(fields, REDIS_FIELDS) === undefined) this.#isDump ??= true;
    if (this.#format === "redis" && this.#isDump !== true && (mayBeDump || (hasNumbers && "key" in fields))) {
      const reason = "the object may be one key of redis-dump, or have a key in each field";
      return [badOutcome(`${reason}; use --from redis-dump or --from object`)];
    }
    this.#isDump ??= false;
    // Values that will be stored as JSON are parsed again with their exact numbers, so that no digits are lost.
    const exact = this.#otherTypes === "json" ? fieldsOf(text, withExactNumbers) : fields;
    if (typeof exact === "string") return [badOutcome(exact)];
    if (this.#isDump) return [this.#dumpOutcome(fields, exact["value"])];
    return Object.entries(exact).map(([key, value]) => this.#pair(key, value, {}));
  }

  #dumpOutcome(fields: Fields, value: unknown): RecordOutcome {
    const { db, key } = fields;
    const ttl = fields["ttl"] ?? TTL_NEVER;
    if (typeof key !== "string" || value === undefined) return badOutcome('a line of redis-dump has "key" and "value"');
    if (typeof ttl !== "number") return badOutcome('"ttl" must be a number of seconds');
    this.#database ??= db;
    if (db !== this.#database) {
      const reason = `the key ${JSON.stringify(key)} is in database ${String(db)}, and those before it in ${String(this.#database)}`;
      return badOutcome(`${reason}; import each database from a file of its own: jq -c 'select(.db == 0)' FILE`);
    }
    if (ttl === 0 || ttl === TTL_GONE) return { kind: "expired" };
    return this.#pair(key, value, ttl === TTL_NEVER ? {} : { ttlMs: Math.round(ttl * 1_000) });
  }

  #pair(key: string, value: unknown, extra: { readonly ttlMs?: number }): RecordOutcome {
    if (typeof value === "string") {
      if (!value.isWellFormed()) return badOutcome(`the value of ${JSON.stringify(key)} has an unpaired surrogate`);
      return pairOutcome({ key, value: encodeText(value) }, extra);
    }
    if (this.#otherTypes === "skip") return { kind: "skipped" };
    if (this.#otherTypes === "json") return pairOutcome({ key, value: encodeText(JSON.stringify(value)) }, extra);
    const type = value === null ? "null" : typeof value === "object" ? "a set, list or hash" : `a ${typeof value}`;
    const reason = `the value of ${JSON.stringify(key)} is not text, but ${type}`;
    return badOutcome(`${reason}; --other-types json stores such values as JSON, --other-types skip omits them`);
  }
}

/**
 * A reviver for `JSON.parse` that keeps the source text of each number. It needs a cast, because Node.js has
 * `JSON.rawJSON` and the third argument since version 21, but the types of ES2024 have neither.
 */
function withExactNumbers(_name: string, value: unknown, context?: { readonly source?: string }): unknown {
  const json = JSON as JSON & { rawJSON(text: string | undefined): unknown };
  return typeof value === "number" ? json.rawJSON(context?.source) : value;
}
