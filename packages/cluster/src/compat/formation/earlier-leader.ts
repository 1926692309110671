/** How an instance joins a cluster whose leader runs release 0.3.0 or earlier, and so does not know announcements. */
import type { PeerAddress, PeerId } from "@aspenjs/ports";
import { clientTicketBytes, decodeClientAnswer, encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { deniesMembership, type ClusterMessage } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";

interface JoinDeps extends Needs<"directory" | "peers"> {
  readonly clients: Pick<ClientEntrance, "local" | "issuer">;
}

type Announcement = Extract<ClusterMessage, { readonly kind: "announceCopy" }> & { readonly voters: number };

/**
 * Takes the step that a current leader would take for this announcement. An empty instance joins as a learner. A learner
 * that has all content takes a free vote, or the vote of a member that its list does not lead to.
 * @returns whether the instance has just promoted itself
 * @throws AspenError
 */
export async function joinWithoutAnnouncement(
  { directory, peers, clients }: JoinDeps,
  { node, phase, voters, unlisted }: Announcement,
  members: readonly PeerAddress[],
): Promise<boolean> {
  const { membership } = directory;
  if (phase === "empty") {
    const [leader] = await Promise.allSettled(members.slice(0, 1).map(({ peerId }) => leaderKnownTo(clients, peerId)));
    await peers.joinAsLearner(
      node,
      [...(leader?.status === "fulfilled" ? leader.value : []), ...members].flatMap(({ addresses }) => addresses),
    );
  }
  if (phase !== "complete" || !membership.learners.includes(node.nodeId)) return false;
  const replace = unlisted.find((nodeId) => membership.voters.includes(nodeId));
  if (replace === undefined && membership.voters.length >= voters) return false;
  const client = clients.local.createClient();
  const options = { ...(replace !== undefined && { replace }), deadlineMs: limits.clusterCallMs };
  try {
    await client.cluster.promoteLearner(node.nodeId, options);
  } finally {
    await client.close();
  }
  return true;
}

/**
 * Whether the error is that of a leader of an earlier release, which accepts a request to join only from the joining
 * node itself. The member that has forwarded the request then redirects its sender to the leader.
 */
export function rejectsForwardedMessages(error: unknown): boolean {
  return AspenError.isCode(error, "forbidden") && !deniesMembership(error);
}

/** Gets the leader's address by greeting a member as a client, because these releases tell it only to clients. */
async function leaderKnownTo(clients: JoinDeps["clients"], peerId: PeerId): Promise<readonly PeerAddress[]> {
  // The ticket replaces that of the local callers, which share this connection, so it must allow as much as theirs.
  const ticket = clientTicketBytes(
    clients.issuer.issueClientTicket({ access: "admin", keyPrefixes: [], ttlMs: undefined }),
  );
  assert(ticket.kind === "bytes", "a node can read its own ticket");
  const deadlineMs = limits.clusterCallMs;
  const hello = encodeClientCall({ deadlineMs, request: { kind: "hello", ticket: ticket.bytes } });
  const { nodes, leader } = decodeClientAnswer(
    "hello",
    await clients.local.borrowed.request(peerId, PROTOCOL_IDS.client, hello, { deadlineMs }),
  );
  return nodes.filter(({ nodeId }) => nodeId === leader);
}
