/**
 * Type aliases for some requests and responses. A new operation needs no alias: use `RequestByKind` and `AnswerOfKind`.
 */
import type { AnswerOfKind, RequestByKind, RequestKindOf } from "./operation-table.ts";

export type IssueTicketRequest = RequestByKind["issueTicket"];
export type RevokeTicketRequest = RequestByKind["revokeTicket"];
export type GetMultiKeysRequest = RequestByKind["getMulti"];
export type ScanKeysRequest = RequestByKind["scan"];
export type GetLeaseStatusRequest = RequestByKind["getLease"];
export type ListLeaseStatusesRequest = RequestByKind["listLeases"];
export type SqlQueryCallRequest = RequestByKind["query"];
export type ListBlobsRequest = RequestByKind["listBlobs"];
export type CreateDocumentRequest = RequestByKind["createDocument"];
export type ChangeDocumentRequest = RequestByKind["changeDocument"];
export type ShareDocumentRequest = RequestByKind["shareDocument"];
export type ScanDocumentRequest = RequestByKind["scanDocument"];
export type FollowDocumentRequest = RequestByKind["followDocument"];

export type ClusterRequest = RequestByKind[RequestKindOf<"cluster">];
export type DocumentRequestByKind = Pick<RequestByKind, RequestKindOf<"documents">>;
export type DocumentRequest = RequestByKind[RequestKindOf<"documents">];

export type HelloAnswer = AnswerOfKind<"hello">;
export type FeaturesAnswer = AnswerOfKind<"exchangeFeatures">;
export type BlobPage = AnswerOfKind<"listBlobs">;
export type DocumentPage = AnswerOfKind<"scanDocument">;
export type DocumentNews = AnswerOfKind<"followDocument">;
