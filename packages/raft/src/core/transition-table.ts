import { isVoter, type NodeId, type PeerId } from "@aspenjs/ports";
import { bootstrap } from "./election/bootstrap.ts";
import {
  campaignOnRequest,
  countOwnVote,
  onPreVoteResponse,
  onVoteResponse,
  startElection,
} from "./election/campaign.ts";
import { onPeerDisconnected } from "./election/failover.ts";
import { answerPreVote, answerVote } from "./election/voting.ts";
import type { RaftEvent, RaftEventKind } from "./event.ts";
import { becomeFollower } from "./leadership/stepping-down.ts";
import { continueTransfer, startTransfer } from "./leadership/transfer.ts";
import { changeMembership } from "./membership/membership-change.ts";
import type { Message, MessageKind } from "./message.ts";
import type { Raft } from "./raft.ts";
import { forwardRead, onReadIndexResponse, refuseForwardedRead } from "./reads/forwarded-reads.ts";
import { acceptForwardedRead, acceptRead } from "./reads/leader-reads.ts";
import { advanceCommit } from "./replication/commit.ts";
import { acceptAppend, acceptHeartbeat } from "./replication/follower-replication.ts";
import {
  onAppendDropped,
  onAppendResponse,
  onFollowerDisconnected,
  onHeartbeatResponse,
} from "./replication/leader-replication.ts";
import type { Candidate, Follower, Leader, PreCandidate, Role, RoleKind } from "./roles/role.ts";
import { onSnapshotSending, onSnapshotSent } from "./snapshots/snapshot-transfer.ts";
import { tickCandidate, tickFollower, tickLeader } from "./timeouts.ts";

/** Events whose handling depends on the role. `UncheckedCore` handles the others itself. */
export type RoleEventKind = Extract<
  RaftEventKind,
  | "tick"
  | "bootstrap"
  | "propose"
  | "changeMembership"
  | "transferLeadership"
  | "readIndex"
  | "persisted"
  | "peerDisconnected"
  | "sendDropped"
  | "snapshotSending"
  | "snapshotSent"
  | "campaign"
>;

type EventOf<Kind extends RaftEventKind> = Extract<RaftEvent, { readonly kind: Kind }>;
type MessageOf<Kind extends MessageKind> = Extract<Message, { readonly kind: Kind }>;
type RoleOf<Kind extends RoleKind> = Extract<Role, { readonly kind: Kind }>;

/** No entry is optional: a new event or message compiles only when every role has a handler for it. */
export type RoleHandlers<R extends Role> = {
  readonly events: { readonly [Kind in RoleEventKind]: (raft: Raft, role: R, event: EventOf<Kind>) => void };
  readonly messages: {
    readonly [Kind in MessageKind]: (
      raft: Raft,
      role: R,
      message: MessageOf<Kind>,
      from: NodeId,
      peerId: PeerId | undefined,
    ) => void;
  };
};

export type TransitionTable = { readonly [Kind in RoleKind]: RoleHandlers<RoleOf<Kind>> };

/** Ignores an answer to a request that this node made in an earlier role. */
function ignoreLate(): void {}

/** Ignores an event or message that does not concern this role, and needs no answer. */
function ignore(): void {}

/** Election safety (R1) excludes a second leader of one term. To continue would corrupt data, so the node stops. */
function refuseSecondLeader(raft: Raft, _role: Leader, message: Message, from: NodeId): void {
  raft.halt({ code: "corrupt", message: `node ${from} sent ${message.kind} as a second leader of term ${raft.term}` });
}

function refuseProposals(raft: Raft, _role: Role, event: EventOf<"propose">): void {
  for (const { token } of event.proposals) raft.refuse(token, "not_leader", "only a leader takes proposals");
}

function refuseNotLeader(raft: Raft, _role: Role, event: { readonly token: number }): void {
  raft.refuse(event.token, "not_leader", "only a leader does this");
}

function refuseInitialized(raft: Raft, _role: Role, event: EventOf<"bootstrap">): void {
  raft.refuse(event.token, "already_initialized", "this node belongs to a cluster already");
}

const follower: RoleHandlers<Follower> = {
  events: {
    tick: tickFollower,
    bootstrap: (raft, _role, event) => bootstrap(raft, event.token, event.membership),
    propose: refuseProposals,
    changeMembership: refuseNotLeader,
    transferLeadership: refuseNotLeader,
    readIndex: (raft, role, event) => forwardRead(raft, role, event.token),
    persisted: ignore,
    peerDisconnected: (raft, role, event) => onPeerDisconnected(raft, role, event.nodeId),
    sendDropped: ignore,
    snapshotSending: ignoreLate,
    snapshotSent: ignoreLate,
    campaign: (raft) => campaignOnRequest(raft),
  },
  messages: {
    preVoteRequest: (raft, _role, message, from) => answerPreVote(raft, from, message),
    preVoteResponse: ignoreLate,
    voteRequest: (raft, _role, message, from) => answerVote(raft, from, message),
    voteResponse: ignoreLate,
    appendRequest: (raft, _role, message, from) => acceptAppend(raft, from, message),
    appendResponse: ignoreLate,
    heartbeatRequest: (raft, _role, message, from) => acceptHeartbeat(raft, from, message),
    heartbeatResponse: ignoreLate,
    timeoutNowRequest: (raft) => startElection(raft, true),
    readIndexRequest: (raft, _role, message, from) => refuseForwardedRead(raft, from, message.requestId),
    readIndexResponse: (raft, role, message) => onReadIndexResponse(raft, role, message),
  },
};

const preCandidate: RoleHandlers<PreCandidate> = {
  events: {
    tick: tickCandidate,
    bootstrap: refuseInitialized,
    propose: refuseProposals,
    changeMembership: refuseNotLeader,
    transferLeadership: refuseNotLeader,
    readIndex: refuseNotLeader,
    persisted: ignore,
    peerDisconnected: ignore,
    sendDropped: ignore,
    snapshotSending: ignoreLate,
    snapshotSent: ignoreLate,
    campaign: ignore,
  },
  messages: {
    preVoteRequest: (raft, _role, message, from) => answerPreVote(raft, from, message),
    preVoteResponse: (raft, role, message, from) => onPreVoteResponse(raft, role, from, message),
    voteRequest: (raft, _role, message, from) => {
      // Give up the pre-vote, because the other node is further ahead: its real election is already under way.
      becomeFollower(raft, raft.term, undefined);
      answerVote(raft, from, message);
    },
    voteResponse: ignoreLate,
    appendRequest: (raft, _role, message, from) => acceptAppend(raft, from, message),
    appendResponse: ignoreLate,
    heartbeatRequest: (raft, _role, message, from) => acceptHeartbeat(raft, from, message),
    heartbeatResponse: ignoreLate,
    timeoutNowRequest: (raft) => startElection(raft, true),
    readIndexRequest: (raft, _role, message, from) => refuseForwardedRead(raft, from, message.requestId),
    readIndexResponse: ignoreLate,
  },
};

const candidate: RoleHandlers<Candidate> = {
  events: {
    tick: tickCandidate,
    bootstrap: refuseInitialized,
    propose: refuseProposals,
    changeMembership: refuseNotLeader,
    transferLeadership: refuseNotLeader,
    readIndex: refuseNotLeader,
    persisted: (raft, role, event) => countOwnVote(raft, role, event.sequence),
    peerDisconnected: ignore,
    sendDropped: ignore,
    snapshotSending: ignoreLate,
    snapshotSent: ignoreLate,
    campaign: ignore,
  },
  messages: {
    preVoteRequest: (raft, _role, message, from) => answerPreVote(raft, from, message),
    preVoteResponse: ignoreLate,
    voteRequest: (raft, _role, message, from) => answerVote(raft, from, message),
    voteResponse: (raft, role, message, from) => onVoteResponse(raft, role, from, message),
    appendRequest: (raft, _role, message, from) => acceptAppend(raft, from, message),
    appendResponse: ignoreLate,
    heartbeatRequest: (raft, _role, message, from) => acceptHeartbeat(raft, from, message),
    heartbeatResponse: ignoreLate,
    timeoutNowRequest: ignore,
    readIndexRequest: (raft, _role, message, from) => refuseForwardedRead(raft, from, message.requestId),
    readIndexResponse: ignoreLate,
  },
};

const leader: RoleHandlers<Leader> = {
  events: {
    tick: tickLeader,
    bootstrap: refuseInitialized,
    propose: (raft, role, event) => {
      // A leader that removed itself refuses proposals: only its successor could commit them.
      const isLeaving = role.transfer !== undefined || !isVoter(raft.membership, raft.nodeId);
      for (const { token, payload } of event.proposals) {
        if (isLeaving) raft.refuse(token, "transferring", "leadership is being handed over");
        else raft.emit({ kind: "proposed", token, logId: raft.append(payload) });
      }
    },
    changeMembership: (raft, role, event) => changeMembership(raft, role, event.token, event.target),
    transferLeadership: (raft, role, event) => startTransfer(raft, role, event.token, event.target),
    readIndex: (raft, role, event) => acceptRead(raft, role, { kind: "local", token: event.token }, event.mode),
    persisted: (raft, role) => {
      advanceCommit(raft, role);
      if (raft.role === role) continueTransfer(raft, role);
    },
    peerDisconnected: (raft, role, event) => onFollowerDisconnected(raft, role, event.nodeId),
    sendDropped: (raft, role, event) => onAppendDropped(raft, role, event.nodeId),
    snapshotSending: (_raft, role, event) => {
      onSnapshotSending(role, event.to, event.transfer, event.lastIncluded.index);
    },
    snapshotSent: (raft, role, event) => onSnapshotSent(raft, role, event.to, event.transfer, event.matched),
    campaign: ignore,
  },
  messages: {
    preVoteRequest: (raft, _role, message, from) => answerPreVote(raft, from, message),
    preVoteResponse: ignoreLate,
    voteRequest: (raft, _role, message, from) => answerVote(raft, from, message),
    voteResponse: ignoreLate,
    appendRequest: refuseSecondLeader,
    appendResponse: (raft, role, message, from) => onAppendResponse(raft, role, from, message),
    heartbeatRequest: refuseSecondLeader,
    heartbeatResponse: (raft, role, message, from) => onHeartbeatResponse(raft, role, from, message),
    timeoutNowRequest: ignore,
    readIndexRequest: (raft, role, message, from, peerId) => {
      acceptForwardedRead(raft, role, { kind: "remote", from, requestId: message.requestId }, peerId);
    },
    readIndexResponse: ignoreLate,
  },
};

export const transitionTable: TransitionTable = { follower, preCandidate, candidate, leader };
