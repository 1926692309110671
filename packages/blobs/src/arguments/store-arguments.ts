/** Checks the arguments of a store, and of the functions that take one. */
import { AspenError } from "@aspenjs/runtime";
import {
  A_BOOLEAN,
  A_FUNCTION,
  A_SIGNAL,
  anExactObject,
  aNumber,
  aText,
  invalidArgument,
  oneOf,
  optional,
  utf8ByteLength,
  withMethods,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { BLOB_FORMATS, parseBlobHash, type BlobFormat, type BlobReference } from "../hash/blob-hash.ts";
import { assertRange } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";

export const A_STORE = withMethods("a BlobStore", "add", "hold", "status");
export const A_FORMAT = oneOf(...BLOB_FORMATS);
export const A_TEXT = aText();

export const A_TAG: ArgumentCheck = (value, name) => {
  A_TEXT(value, name);
  if (value !== "" && utf8ByteLength(value as string) <= limits.tagBytesMax) return;
  throw new AspenError("invalid_request", `the name of a tag has 1 to ${limits.tagBytesMax} bytes of valid text`);
};

/** The options with which both an addition and a fetch are protected, followed and cancelled. */
export const KEEPING_FIELDS = {
  tag: optional(A_TAG),
  hold: optional(withMethods("a hold of store.hold()", "protect")),
  signal: optional(A_SIGNAL),
  onProgress: optional(A_FUNCTION),
};
export const ADD_FIELDS = { ...KEEPING_FIELDS, format: optional(A_FORMAT) };
export const ADD_OPTIONS = anExactObject(ADD_FIELDS);

/** A negative grace period removes even content that was added before the clock was set back. */
const A_GRACE_PERIOD = aNumber({ min: -Infinity });

export const STORE_FIELDS = { graceMs: optional(A_GRACE_PERIOD), references: optional(A_FUNCTION) };

export const STORE_PARTS = anExactObject({
  catalog: withMethods("a BlobCatalog", "find", "write", "flush"),
  files: withMethods("ContentFiles", "stage", "open", "remove"),
  wallMs: A_FUNCTION,
  options: anExactObject({ ...STORE_FIELDS, graceMs: A_GRACE_PERIOD }),
  onClose: optional(A_FUNCTION),
});

export const VERIFY_OPTIONS = anExactObject({
  range: optional(assertRange),
  signal: optional(A_SIGNAL),
  onVerified: optional(A_FUNCTION),
});

export const COLLECTION_OPTIONS = anExactObject({ isDryRun: optional(A_BOOLEAN) });

const UNCHECKED: ArgumentCheck = () => {};

/** The fields of what Aspen returns about a blob. Any such result may be passed, or spread, where a blob is expected. */
export const BLOB_FIELDS = Object.fromEntries(
  ["hash", "format", "byteLength", "name", "kind", "isComplete", "keyCount", "state", "copies"]
    .concat("providers", "receivedBytes")
    .map((field) => [field, UNCHECKED]),
);
const A_BLOB = anExactObject(BLOB_FIELDS);

/** Like `catalogReference`, but for an argument, which must have no unknown field. */
export function checkedReference(reference: unknown, name: string): BlobReference {
  const checked = catalogReference(reference, name);
  A_BLOB(reference, name);
  return checked;
}

/**
 * Returns a copy of a reference whose hash has the spelling of the catalog. With any other spelling, such as a CID, the
 * reference would protect nothing. Without a format, the blob is `raw`.
 * @throws AspenError `invalid_request`
 */
export function catalogReference(reference: unknown, name: string): BlobReference {
  if (typeof reference !== "object" || reference === null) throw invalidArgument(name, "{ hash, format }", reference);
  const { hash, format = "raw" } = reference as { readonly hash: string; readonly format?: BlobFormat };
  if (!BLOB_FORMATS.includes(format)) A_FORMAT(format, `${name}.format`);
  return { hash: parseBlobHash(hash), format };
}

/** A tag that calls other content a sequence would make every garbage collection fail. */
export function assertFitsFormat(byteLength: number, format: BlobFormat | undefined): void {
  if (format !== "sequence" || (byteLength % HASH_BYTES === 0 && byteLength <= limits.childrenMax * HASH_BYTES)) return;
  throw new AspenError("invalid_request", `content of ${byteLength} bytes is not a sequence of hashes`);
}
