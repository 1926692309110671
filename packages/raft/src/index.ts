/**
 * Raft consensus: a pure, deterministic core (`RaftCore`: events in, effects out) and a shell (`RaftNode`) that runs it
 * over a log store, a state machine and a transport. SPEC.md in this package says what is promised.
 * @packageDocumentation
 */
export { RAFT_CONFIG_DEFAULTS } from "./core/config.ts";
export { RaftCore } from "./guards/checked-core.ts";
export { createRaftNode, RaftNode } from "./guards/checked-node.ts";
export { decodeMessage, encodeMessage } from "./guards/messages.ts";

export type { RaftConfig } from "./core/config.ts";
export type { Effect, LogOperation, RefusalReason } from "./core/effect.ts";
export type { MembershipTarget, Proposal, RaftEvent, Token } from "./core/event.ts";
export type { Message } from "./core/message.ts";
export type { LogReader } from "./core/log/raft-log.ts";
export type { RaftStart } from "./core/raft.ts";
export type { RoleKind } from "./core/roles/role.ts";
export type { LeaderView, PeerView, RaftView } from "./core/view.ts";
export type { CommittedRead } from "./node/log/committed-log.ts";
export type { RaftFailure, RaftListener, RaftNodeDeps, RaftNodeOptions, RaftPeers } from "./node/raft-node-options.ts";
export type { CreateRaftNodeOutcome } from "./guards/checked-node.ts";
export type { ReadMode } from "./node/pending/read-table.ts";
export type { UnsealedCommand } from "./node/pending/proposal-queue.ts";
