/** Operations on the blobs of large values. `blob-stream.ts` has the streams that move their content. */
import {
  limits,
  type BlobCollection,
  type MemberBlobVerification,
  type StoredBlob,
  type StoredBlobStatus,
} from "@aspenjs/kv";
import { BLOB_STATES } from "@aspenjs/kv/internal";
import { protocolLimits } from "../limits.ts";
import {
  BOOLEAN,
  cell,
  COUNT,
  enumeration,
  fields,
  ID,
  integer,
  list,
  message,
  optional,
  record,
  type Field,
} from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";
import { blobHashCell, readBlobHash } from "./blob-cells.ts";

/**
 * The feature name by which clients and nodes announce that they understand references to blobs in place of large
 * values.
 */
export const LARGE_VALUES = "largeValues";

const { listedBlobsMax } = protocolLimits;

export const BLOB_HASH = cell(blobHashCell, readBlobHash);
export const COLLECTION = { removedBlobs: COUNT, removedBytes: COUNT, keptBlobs: COUNT };
export const VERIFICATION = { isRunning: BOOLEAN, verifiedBytes: COUNT, totalBytes: COUNT, damagedBlobs: COUNT };

const BLOB = { hash: BLOB_HASH, byteLength: integer(0, limits.blobBytesMax), keyCount: COUNT };
const STATE = enumeration(BLOB_STATES);
const STORED_BLOB: Field<StoredBlob> = record({ ...BLOB, state: STATE });
const STATUS: Field<StoredBlobStatus> = record({
  ...BLOB,
  copies: list(limits.peersMax, record({ nodeId: ID, state: optional(STATE) })),
});
const MEMBER_COLLECTION: Field<BlobCollection> = record({ nodeId: ID, ...COLLECTION });
const MEMBER_VERIFICATION: Field<MemberBlobVerification> = record({
  nodeId: ID,
  verification: optional(record(VERIFICATION)),
});

const LOOKUP = {
  access: "read",
  scope: () => "filteredByHandler" as const,
  routing: ROUTING.state,
  retry: "repeatable",
} as const;
const MAINTENANCE = {
  access: "admin",
  scope: () => "allKeys" as const,
  routing: ROUTING.state,
  retry: "repeatable",
} as const;

export const BLOB_OPERATIONS = [
  // Blobs come in the order of their hashes. `after` is the last hash of the page before.
  operation({
    request: message("listBlobs", { after: optional(BLOB_HASH), limit: integer(1, listedBlobsMax) }),
    answer: fields({ blobs: list(listedBlobsMax, STORED_BLOB), isTruncated: BOOLEAN }),
    tag: 30,
    ...LOOKUP,
  }),
  // The response is `undefined` if no member has the blob and no key refers to it.
  operation({ request: message("blobStatus", { hash: BLOB_HASH }), answer: optional(STATUS), tag: 31, ...LOOKUP }),
  // Removes a blob that no key refers to from all members. The response is the number of members that had it.
  operation({
    request: message("deleteBlob", { hash: BLOB_HASH }),
    answer: integer(0, limits.peersMax),
    tag: 32,
    ...MAINTENANCE,
  }),
  // Has each reachable member remove the blobs that no key refers to and that are older than the grace period.
  operation({
    request: message("collectBlobs", { isDryRun: BOOLEAN }),
    answer: list(limits.peersMax, MEMBER_COLLECTION),
    tag: 33,
    ...MAINTENANCE,
  }),
  // Asks each member for its progress in checking its blobs against their hashes. `isStarting` starts such a check.
  operation({
    request: message("verifyBlobs", { isStarting: BOOLEAN }),
    answer: list(limits.peersMax, MEMBER_VERIFICATION),
    tag: 45,
    ...MAINTENANCE,
  }),
];
