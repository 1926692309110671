/**
 * Type aliases for some requests and responses. A new operation needs no alias: use `RequestByKind` and `AnswerOfKind`.
 */
import type { AnswerOfKind, RequestByKind, RequestKindOf } from "./operation-table.ts";

export type HelloRequest = RequestByKind["hello"];
export type OpenSessionRequest = RequestByKind["openSession"];
export type CloseSessionRequest = RequestByKind["closeSession"];
export type KeepLeaseAliveRequest = RequestByKind["keepLeaseAlive"];
export type IssueTicketRequest = RequestByKind["issueTicket"];
export type JoinTicketRequest = RequestByKind["joinTicket"];
export type RevokeTicketRequest = RequestByKind["revokeTicket"];
export type ListNodesRequest = RequestByKind["listNodes"];
export type ActivityRequest = RequestByKind["activity"];
export type CheckStateRequest = RequestByKind["checkState"];
export type ExchangeFeaturesRequest = RequestByKind["exchangeFeatures"];
export type InitRequest = RequestByKind["init"];
export type AddLearnerRequest = RequestByKind["addLearner"];
export type PromoteLearnerRequest = RequestByKind["promoteLearner"];
export type ChangeMembershipRequest = RequestByKind["changeMembership"];
export type RemoveNodeRequest = RequestByKind["removeNode"];
export type TransferLeadershipRequest = RequestByKind["transferLeadership"];
export type CurrentStateRequest = RequestByKind["currentState"];
export type GetMetricsRequest = RequestByKind["getMetrics"];
export type TriggerSnapshotRequest = RequestByKind["triggerSnapshot"];
export type GetLeaderRequest = RequestByKind["getLeader"];
export type GetMultiKeysRequest = RequestByKind["getMulti"];
export type ScanKeysRequest = RequestByKind["scan"];
export type GetLeaseStatusRequest = RequestByKind["getLease"];
export type ListLeaseStatusesRequest = RequestByKind["listLeases"];
export type SqlQueryCallRequest = RequestByKind["query"];
export type ListBlobsRequest = RequestByKind["listBlobs"];
export type BlobStatusRequest = RequestByKind["blobStatus"];
export type DeleteBlobRequest = RequestByKind["deleteBlob"];
export type CollectBlobsRequest = RequestByKind["collectBlobs"];
export type VerifyBlobsRequest = RequestByKind["verifyBlobs"];
export type CreateDocumentRequest = RequestByKind["createDocument"];
export type ChangeDocumentRequest = RequestByKind["changeDocument"];
export type ShareDocumentRequest = RequestByKind["shareDocument"];
export type ScanDocumentRequest = RequestByKind["scanDocument"];
export type WriteDocumentRequest = RequestByKind["writeDocument"];
export type FollowDocumentRequest = RequestByKind["followDocument"];

export type ClusterRequest = RequestByKind[RequestKindOf<"cluster">];
export type DocumentRequestByKind = Pick<RequestByKind, RequestKindOf<"documents">>;
export type DocumentRequest = RequestByKind[RequestKindOf<"documents">];

export type HelloAnswer = AnswerOfKind<"hello">;
export type FeaturesAnswer = AnswerOfKind<"exchangeFeatures">;
export type BlobPage = AnswerOfKind<"listBlobs">;
export type DocumentPage = AnswerOfKind<"scanDocument">;
export type DocumentNews = AnswerOfKind<"followDocument">;
