/**
 * Asks nodes for their status, for `health`, `metrics` and `cluster replace`. Each such probe ends within its deadline,
 * whatever state the nodes are in.
 */
import {
  absenceOf,
  membersOf,
  memberStatuses,
  unreachableAfter,
  UsageError,
  type Member,
  type MemberStatus,
  type Probe,
  type Unreachable,
} from "@aspenjs/operator/internal";
import type { ClusterState } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { withConnection } from "../invocation/invocation.ts";
import { limits } from "../limits.ts";
import type { ConnectOptions, Host } from "../terminal/host.ts";
import { probeEndpoint, probeMember } from "./node-probe.ts";

export type ClusterProbe = { readonly kind: "members"; readonly members: readonly MemberStatus[] } | Unreachable;

/** The share of the deadline for reading the list of members. */
const MEMBERSHIP_SHARE = 0.5;
/** The share of a deadline for the calls themselves. The rest is for reporting their failure and closing connections. */
const CALLS_SHARE = 0.8;

/**
 * Probes the node at the endpoint, or any node in the ticket.
 * @throws UsageError when the node rejects the ticket, which says nothing about its health
 */
export async function probeNode(host: Host, options: ConnectOptions): Promise<Probe> {
  const { endpoint, deadlineMs } = options;
  const probing = probeEndpoint(host, endpoint, { ...options, deadlineMs: callsMs(deadlineMs) });
  const probe = await within(host, deadlineMs, probing);
  return probe?.kind === "answered" ? probe : assertTicketAccepted(probe ?? timedOut(deadlineMs));
}

/** Probes every member at its own addresses. @throws UsageError when a node rejects the ticket */
export async function probeCluster(host: Host, options: ConnectOptions): Promise<ClusterProbe> {
  const { ticket, deadlineMs } = options;
  const endMs = host.nowMs() + deadlineMs;
  const state = await readState(host, { ...options, deadlineMs: Math.ceil(deadlineMs * MEMBERSHIP_SHARE) });
  if ("kind" in state) return assertTicketAccepted(state);
  // A probe of an unreachable member retries until its deadline, which must end before the caller's.
  const remainingMs = Math.max(1, Math.min(limits.statusProbeMs, Math.floor(endMs - host.nowMs())));
  const members = await probeMembers(state, async (member) => {
    const probe = probeMember(host, member, { ticket, deadlineMs: callsMs(remainingMs) });
    return (await within(host, remainingMs, probe)) ?? timedOut(remainingMs);
  });
  return { kind: "members", members };
}

async function readState(host: Host, options: ConnectOptions): Promise<ClusterState | Unreachable> {
  const { deadlineMs } = options;
  try {
    const call = { deadlineMs: callsMs(deadlineMs) };
    const reading = withConnection(host, { ...options, ...call }, ({ cluster }) => cluster.currentState(call));
    return (await within(host, deadlineMs, reading)) ?? timedOut(deadlineMs);
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return unreachableAfter(error);
  }
}

function callsMs(deadlineMs: number): number {
  return Math.ceil(deadlineMs * CALLS_SHARE);
}

function timedOut(deadlineMs: number): Unreachable {
  const reason = `no answer within ${deadlineMs} ms`;
  return { kind: "unreachable", code: "timeout", reason, contact: "silent", isRemoved: false };
}

function assertTicketAccepted(failure: Unreachable): Unreachable {
  if (absenceOf(failure) !== "ticketRefused") return failure;
  throw new UsageError(`the node rejects the ticket: ${failure.reason}`);
}

/**
 * Waits at most `durationMs` for the work, and returns `undefined` if it takes longer. Calls have deadlines of their
 * own, but closing a connection has none.
 */
async function within<Value>(host: Host, durationMs: number, work: Promise<Value>): Promise<Value | undefined> {
  const done = new AbortController();
  try {
    return await Promise.race([work, host.wait(durationMs, done.signal).then(() => undefined)]);
  } finally {
    done.abort();
  }
}

/** Probes all members at once. */
export async function probeMembers(
  state: ClusterState,
  probe: (member: Member) => Promise<Probe>,
): Promise<readonly MemberStatus[]> {
  return memberStatuses(
    await Promise.all(membersOf(state).map(async (member) => ({ member, probe: await probe(member) }))),
  );
}
