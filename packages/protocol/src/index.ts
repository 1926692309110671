/**
 * Tickets, the cluster secret, backups, and the calls of clients as bytes. Nothing here does I/O.
 * @packageDocumentation
 */
export type { BackupOmissions } from "./backup/backup-omissions.ts";
export { readBackup } from "./backup/read-backup.ts";
export { protocolLimits } from "./limits.ts";
export { SigningKey } from "./keys/signing-key.ts";
export { PROTOCOL_IDS } from "./protocol-ids.ts";
export { decodeClientAnswer, encodeClientAnswer } from "./requests/client-answer.ts";
export { decodeClientCall, encodeClientCall } from "./requests/client-request.ts";
export { ClusterSecret } from "./secrets/cluster-secret.ts";
export { clientTicketBytes, decodeClientTicket, encodeClientTicket } from "./tickets/client-ticket.ts";
export { decodeJoinTicket, encodeJoinTicket } from "./tickets/join-ticket.ts";
export { ticketKindOf } from "./tickets/ticket-text.ts";

export type { BackupDocument, BackupLease } from "./backup/backup-contents.ts";
export type { BackupContents, BackupHead } from "./backup/backup-head.ts";
export type { BackupItem } from "./backup/read-backup.ts";
export type { LogCommand } from "./log-commands/log-command.ts";
export type { SessionReference } from "./log-commands/session-reference.ts";
export type { AnswerOf, AnswerOfKind, ClientRequest, RequestKind } from "./operations/operation-table.ts";
export type { ClientCall } from "./requests/client-request.ts";
export type { OpenRotation, SecretRotation, SecretRotationStatus, SettledSecret } from "./secrets/secret-rotation.ts";
export type { ClientTicket, TicketAccess } from "./tickets/client-ticket.ts";
export type { JoinTicket } from "./tickets/join-ticket.ts";
export type { TicketBytesOutcome, TicketKind, TicketOutcome, TicketRefusal } from "./tickets/ticket-text.ts";
