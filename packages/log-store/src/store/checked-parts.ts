/** The public functions for backends. The backends of this package call the unchecked ones. */
import { logChecks } from "@aspenjs/codec/internal";
import { anExactObject, anInteger, anObject, someBytes, withMethods } from "@aspenjs/runtime/internal";
import { checkHasher, HASH_BYTES, type ChainHasher } from "../rows/chain-hasher.ts";
import { encodeHeader as encodeOwnHeader, type LogHeader } from "../rows/log-header.ts";
import type { RowDisk } from "../rows/row-disk.ts";
import { checkHardState } from "./checked-log-store.ts";
import { CONTEXT_NAMES, IDENTITY_FIELDS } from "./log-options.ts";
import { openRowDisk, type LogStoreIdentity, type OpenLogStoreOutcome } from "./open-log-store.ts";

const { logId } = logChecks();
const hash = someBytes({ byteLength: HASH_BYTES });
const state = anObject({ hardState: checkHardState, purged: logId, last: logId, committed: anInteger() });
export const checkHeader = anObject({ storeId: IDENTITY_FIELDS.storeId, state, base: hash, tip: hash });
const checkIdentity = anExactObject(IDENTITY_FIELDS, CONTEXT_NAMES);
const checkDisk = withMethods("a RowDisk", "readHeader", "readRow", "isEmpty", "adopt", "commit", "pause", "close");

/** Encodes a header as one version byte, its row, and the BLAKE3 hash of both. */
export function encodeHeader(hasher: ChainHasher, header: LogHeader): Uint8Array {
  checkHasher(hasher, "hasher");
  checkHeader(header, "header");
  return encodeOwnHeader(hasher, {
    ...header,
    base: new Uint8Array(header.base),
    tip: new Uint8Array(header.tip),
  }).slice();
}

/** Verifies the whole log on `disk`, and opens it as a log store. If the result is a fault, you must close `disk`. */
export async function openLogStore(
  hasher: ChainHasher,
  disk: RowDisk,
  identity: LogStoreIdentity,
): Promise<OpenLogStoreOutcome> {
  checkHasher(hasher, "hasher");
  checkDisk(disk, "disk");
  checkIdentity(identity, "identity");
  return openRowDisk(hasher, disk, identity);
}
