/**
 * Decides which undeclared fields a request may have. Earlier releases ignored all of them, and programs pass entries
 * and their own records as requests, so they cannot all be refused. A field is refused only if its name shows that the
 * caller expects an effect: a lifetime, a condition, other keys, or a declared field in another spelling.
 */
import * as is from "../arguments/shapes.ts";

/**
 * A group of field names that suggest one kind of effect, and the advice to give when such a field is refused. Names
 * are matched in lower case and without `_` and `-`.
 */
export interface Topic {
  readonly names: RegExp;
  readonly reason: string;
  /**
   * Whether such a field is allowed in an object that has a `value`. There, a write request is being reused for its
   * key.
   */
  readonly isPartOfWrite?: boolean;
}

const LIFETIME_NAMES =
  /^(?:ttl|expir|lifetime|timetolive|maxage|keep(?:ttl|life|lease)|ignorelease)|^(?:lease(?:id)?|[ep]x(?:at)?)$/;

export const LIFETIME: Topic = {
  names: LIFETIME_NAMES,
  reason: "a lifetime is ttlMs, expiresAt, leaseId or keepLifetime",
};
export const NO_LIFETIME: Topic = {
  names: LIFETIME_NAMES,
  reason: "a lifetime belongs in the request of a set or a compareAndSwap; for several keys, use a transaction",
};
export const UNUSED_LIFETIME: Topic = { ...NO_LIFETIME, isPartOfWrite: true };
export const CONDITION: Topic = {
  names:
    /^(?:expect|onlyif|if(?:$|not|absent|exist|match|none|version|value|revision|mod)|prev(?:value|exist|index))|^(?:[nx]x|cas|conditions?|compares?|checks?|overwrite|version(?:stamp)?|(?:mod|create)revision|oldvalue)$/,
  reason: "a condition is the field expected of compareAndSwap or compareAndDelete, or a compare of a transaction",
};
export const SELECTION: Topic = {
  names:
    /^(?:keys?|(?:key|with|is)?prefix(?:es)?|range(?:end)?|start|end|from|to|filter|recursive|namespace|match|pattern)$/,
  reason: "it would be ignored, so name the keys as the example does",
};
export const PAGING: Topic = {
  names: /^(?:limit|offset|skip|cursor|after|reverse|order|sort(?:order|by)?|desc(?:ending)?|keysonly|countonly)$/,
  reason: "it would not change which entries the call concerns, or their order",
};
export const PREVIOUS: Topic = {
  names: /^(?:(?:return|with)prev(?:ious|kv)?|prevkv)$/,
  reason: "previous entries come with returnPrevious in a set or a deletion, and with withPrevious in a watch",
  isPartOfWrite: true,
};
export const HISTORY: Topic = {
  names: /^(?:(?:at|from|start|since|after)?rev(?:ision)?|since|asof)$/,
  reason: "reads see the current state; a watch reports earlier changes with fromRevision in its request",
  isPartOfWrite: true,
};
export const WAITING: Topic = {
  names: /^(?:timeout(?:ms)?|abortsignal)$/,
  reason: "the options are deadlineMs and signal",
};

const ENTRY_FIELDS = new Set(["key", "value", "createRevision", "modRevision", "version", "leaseId"]);

/** A shape for each field, so that a new field does not compile without one. */
export type FieldShapes<Type> = { readonly [Name in keyof Type]-?: is.Shape };

/**
 * Returns the check for a request that has these fields. Other fields pass unless their names match one of the
 * `topics`.
 */
export function request<Type>(fields: NoInfer<FieldShapes<Type>>, ...topics: readonly Topic[]): is.Shape {
  return is.object(fields, ignoredField(Object.keys(fields), topics));
}

export function ignoredField(declared: readonly string[], topics: readonly Topic[]): is.ExtraField {
  const byStem = new Map(declared.map((name) => [stemOf(plain(name)), name]));
  return (name, holder) => {
    const value = holder[name];
    if (value === null || (value === false && name !== "overwrite")) return undefined;
    if (ENTRY_FIELDS.has(name) && isEntry(holder)) return undefined;
    if (name === "blob") return isWithoutContent(holder) && declared.includes("value") ? CONTENT_MISSING : undefined;
    const plainName = plain(name);
    const meant = byStem.get(stemOf(plainName));
    if (meant !== undefined) return `the field is called ${meant}`;
    const topic = topics.find(({ names }) => names.test(plainName));
    return topic?.isPartOfWrite === true && "value" in holder && !declared.includes("value")
      ? undefined
      : topic?.reason;
  };
}

const CONTENT_MISSING = "the entry only names its large value, so an empty one would be written; get the key first";

function isWithoutContent({ blob, value }: is.Fields): boolean {
  return is.isFields(blob) && Number(blob["byteLength"]) > 0 && value instanceof Uint8Array && value.byteLength === 0;
}

function isEntry({ createRevision, modRevision }: is.Fields): boolean {
  return typeof createRevision === "number" && typeof modRevision === "number";
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[_-]/g, "");
}

/**
 * Reduces a field name to its stem, so that `isDryRun` matches `dryRun`, `ttlMs` matches `ttl`, and `keyPrefixes`
 * matches `keyPrefix`.
 */
function stemOf(plainName: string): string {
  return plainName.replace(/^is/, "").replace(/(?:ms|(?<=x)es|s)$/, "");
}
