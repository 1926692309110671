/** All operations of `/aspen/client/1`. Every list and type of requests follows from this table. */
import { BACKUP_OPERATIONS } from "../backup/backup-operations.ts";
import { BLOB_OPERATIONS } from "../blobs/blob-operations.ts";
import { DOCUMENT_OPERATIONS, type DocumentOperation } from "../documents/document-operations.ts";
import { CLUSTER_OPERATIONS } from "../nodes/cluster-operations.ts";
import { NODE_OPERATIONS } from "../nodes/node-operations.ts";
import { READ_OPERATIONS } from "../requests/read-operations.ts";
import { WRITE_OPERATIONS } from "../requests/write-operations.ts";
import { TICKET_OPERATIONS } from "../tickets/ticket-operations.ts";
import { exchangeTable, type AnswersByKind, type RequestsByKind } from "./exchange.ts";
import { UPGRADE_CLIENT } from "./oldest-peer.ts";
import type { Operation } from "./operation.ts";

// The type is written out, because with an inferred type the generated declaration file would import from `client`.
const GROUPS: {
  backups: typeof BACKUP_OPERATIONS;
  blobs: typeof BLOB_OPERATIONS;
  cluster: typeof CLUSTER_OPERATIONS;
  documents: typeof DOCUMENT_OPERATIONS;
  nodes: typeof NODE_OPERATIONS;
  reads: typeof READ_OPERATIONS;
  tickets: typeof TICKET_OPERATIONS;
  writes: typeof WRITE_OPERATIONS;
} = {
  backups: BACKUP_OPERATIONS,
  blobs: BLOB_OPERATIONS,
  cluster: CLUSTER_OPERATIONS,
  documents: DOCUMENT_OPERATIONS,
  nodes: NODE_OPERATIONS,
  reads: READ_OPERATIONS,
  tickets: TICKET_OPERATIONS,
  writes: WRITE_OPERATIONS,
};

/** The name of a group of operations. Each group is defined in one file and handled in one file. */
export type OperationGroup = keyof typeof GROUPS;
type Operations = (typeof GROUPS)[OperationGroup];

/** The request of each kind. */
export type RequestByKind = RequestsByKind<Operations>;
/** The name of an operation. */
export type RequestKind = keyof RequestByKind;
/** The kinds of one group. */
export type RequestKindOf<Group extends OperationGroup> = (typeof GROUPS)[Group][number]["request"]["kind"];
/** A request of any kind. */
export type ClientRequest = RequestByKind[RequestKind];
/** The response to a request of this kind. */
export type AnswerOfKind<Kind extends RequestKind> = AnswersByKind<Operations>[Kind];
/** The response to this request. */
export type AnswerOf<Request extends ClientRequest> = AnswerOfKind<Request["kind"]>;

const TABLE = exchangeTable<Operations[number]>(Object.values(GROUPS).flat(), {
  tags: [24, 34],
  advice: UPGRADE_CLIENT,
});

/** All kinds of client requests, in the order of their tags. */
export const REQUEST_KINDS = TABLE.kinds;

/** Reads the tag of a request or response. @throws DecodeError */
export const readRequestKind = TABLE.readKind;

/** The definition of an operation. Asserts that there is one. */
export const operationOf = TABLE.find as <Kind extends RequestKind>(
  kind: Kind,
) => Operation<RequestByKind[Kind], AnswerOfKind<Kind>>;

/** The definition of an operation on documents. Asserts that there is one. */
export const documentOperationOf = TABLE.find as <Kind extends RequestKindOf<"documents">>(
  kind: Kind,
) => DocumentOperation<RequestByKind[Kind], AnswerOfKind<Kind>, number>;
