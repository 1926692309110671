/** Reads the output of `etcdctl get -w json`, and the response of etcd's HTTP interface, which has the same form. */
import { decodeText, formatCount } from "@aspenjs/operator/internal";
import { badOutcome, pairOutcome, type RecordOutcome } from "./import-record.ts";
import { base64Field, fieldsOf, otherField } from "./json-fields.ts";
import type { ObjectReader } from "./json-objects.ts";

const ANSWER_FIELDS = new Set(["header", "kvs", "more", "count"]);
const ENTRY_FIELDS = new Set(["key", "value", "create_revision", "mod_revision", "version", "lease"]);
/** If a dump starts with this many empty values, it is taken to have no values at all, and is refused. */
const WITHHELD_KEYS_MAX = 10_000;
const COMMAND = 'etcdctl get "" --prefix -w json';

export class EtcdReader implements ObjectReader {
  readonly #isPartAllowed: boolean;
  /** The number of entries read from the current response of etcd. A file may hold several responses. */
  #entries = 0;
  /**
   * The leading entries with empty values. They are held back until a value that is not empty appears, so that a dump
   * made with --keys-only cannot overwrite the cluster's values with empty ones.
   */
  #withheld: RecordOutcome[] | undefined;

  constructor(isPartAllowed: boolean) {
    this.#isPartAllowed = isPartAllowed;
    this.#withheld = isPartAllowed ? undefined : [];
  }

  /** Reads one entry, which is an element of the response's list `kvs`. */
  object(text: Uint8Array): readonly RecordOutcome[] {
    this.#entries += 1;
    const outcome = entryOutcome(text);
    const withheld = this.#withheld;
    if (withheld === undefined || outcome.kind !== "pair") return [outcome];
    withheld.push(outcome);
    if (outcome.pair.value.byteLength === 0) return withheld.length < WITHHELD_KEYS_MAX ? [] : this.end();
    this.#withheld = undefined;
    return withheld;
  }

  /**
   * Checks the rest of a response, without the elements of its `kvs`, and refuses one that etcd has cut off at a limit.
   */
  envelope(text: Uint8Array): readonly RecordOutcome[] {
    const entries = this.#entries;
    this.#entries = 0;
    const fields = fieldsOf(text);
    if (typeof fields === "string") return [badOutcome(fields)];
    const other = otherField(fields, ANSWER_FIELDS);
    if (other !== undefined || (fields["header"] === undefined && fields["kvs"] === undefined)) {
      return [
        badOutcome(`this is not the output of: ${COMMAND}${other === undefined ? "" : `; it has the field ${other}`}`),
      ];
    }
    // The HTTP interface writes numbers as text.
    const count = Number(fields["count"] ?? 0);
    if (this.#isPartAllowed || (fields["more"] !== true && !(count > entries))) return [];
    const part = count > entries ? `${formatCount(entries)} of ${formatCount(count)} keys` : "only a part of the keys";
    const advice = `dump them without a limit: ${COMMAND}; or import this part with --allow-partial`;
    return [badOutcome(`the dump is incomplete: it has ${part}; ${advice}`)];
  }

  end(): readonly RecordOutcome[] {
    const count = this.#withheld?.length ?? 0;
    this.#withheld = undefined;
    if (count === 0) return [];
    const reason = "the dump is incomplete: its keys have no values, as with --keys-only";
    return [badOutcome(`${reason}; if the values are really empty, use --allow-partial`)];
  }
}

function entryOutcome(text: Uint8Array): RecordOutcome {
  const fields = fieldsOf(text);
  if (typeof fields === "string") return badOutcome(fields);
  const other = otherField(fields, ENTRY_FIELDS);
  if (other !== undefined) return badOutcome(`the entries of etcd have no field ${other}`);
  const key = base64Field(fields, "key");
  const value = base64Field(fields, "value");
  if (typeof key === "string") return badOutcome(key);
  if (typeof value === "string") return badOutcome(value);
  const name = decodeText(key);
  if (name === undefined) return badOutcome(`the key ${JSON.stringify(fields["key"])} is not text in UTF-8`);
  const hasLease = fields["lease"] !== undefined && fields["lease"] !== 0 && fields["lease"] !== "0";
  return hasLease ? { kind: "leased" } : pairOutcome({ key: name, value });
}
