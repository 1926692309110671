import { notLeaderError, removedNodeError, ticketError, type Repeatability } from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import type { Endpoint } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";
import { RetryPolicy, type AttemptFailure, type RetryDecision, type EndpointStatus } from "./retry-policy.ts";

const nodes = [1, 2, 3].map((nodeId): Endpoint => {
  return { key: `node ${nodeId}`, node: { nodeId, peerId: `p${nodeId}` }, addresses: [] };
});
const [one, two, three] = nodes as [Endpoint, Endpoint, Endpoint];
const status: EndpointStatus = {
  isPinned: false,
  hasUntried: (tried) => nodes.some((node) => !tried.has(node.key)),
  isAvailable: (nodeId) => nodeId <= 3,
};
const pinned: EndpointStatus = { isPinned: true, hasUntried: (tried) => !tried.has(one.key), isAvailable: () => false };

const error = (code: ErrorCode): AspenError => new AspenError(code, code);
const failed = (code: ErrorCode): AttemptFailure => ({ kind: "failed", error: error(code) });
const notApplied = (code: ErrorCode): AttemptFailure => {
  return { kind: "failed", error: new AspenError(code, code, { details: { outcome: "not_applied" } }) };
};
const unreachable: AttemptFailure = { kind: "unreachable", error: error("unavailable") };
const ticketRefused: AttemptFailure = { kind: "ticketRefused", error: error("unauthorized") };
const otherCluster: AttemptFailure = { kind: "ticketRefused", error: ticketError("otherCluster") };
const notLeader = (hint?: number): AttemptFailure => ({ kind: "failed", error: notLeaderError(hint) });

function kinds(policy: RetryPolicy, steps: readonly (readonly [Endpoint, AttemptFailure])[], by = status): string[] {
  return steps.map(([endpoint, failure]) => decide(policy, endpoint, failure, by).kind);
}

function decide(policy: RetryPolicy, endpoint: Endpoint, failure: AttemptFailure, by = status): RetryDecision {
  if (failure.kind === "failed") policy.onSent();
  return policy.decide(endpoint, endpoint.node?.nodeId, failure, by);
}

test("CR6: a call gives up when every node of a round was removed, and not before", () => {
  const removed: AttemptFailure = { kind: "unreachable", error: removedNodeError() };
  const policy = new RetryPolicy("repeatable");
  const mixed = [[one, removed] as const, [two, unreachable] as const, [three, removed] as const];
  expect(kinds(policy, mixed)).toEqual(["tryNext", "tryNext", "backOff"]);
  expect(
    kinds(
      policy,
      [one, two, three].map((node) => [node, removed] as const),
    ),
  ).toEqual(["tryNext", "tryNext", "giveUp"]);
  expect(kinds(new RetryPolicy("repeatable"), [[one, removed]], pinned)).toEqual(["giveUp"]);
});

test("CR6: a call gives up when every node belongs to another cluster, and not when one does", () => {
  const policy = new RetryPolicy("repeatable");
  const mixed = [[one, unreachable] as const, [two, otherCluster] as const, [three, unreachable] as const];
  expect(kinds(policy, mixed)).toEqual(["tryNext", "tryNext", "backOff"]);
  const all = [one, two, three].map((node) => [node, otherCluster] as const);
  expect(kinds(policy, all)).toEqual(["tryNext", "tryNext", "giveUp"]);
});

test("CR6: a call gives up when the transport can dial no endpoint, and not when it can dial one", () => {
  const cause = new AspenError("unsupported", "needs libp2p", { details: { address: "/ws" } });
  const undialable: AttemptFailure = { kind: "unreachable", error: cause };
  const policy = new RetryPolicy("repeatable");
  const mixed = [[one, unreachable] as const, [two, undialable] as const, [three, undialable] as const];
  expect(kinds(policy, mixed)).toEqual(["tryNext", "tryNext", "backOff"]);
  const all = [one, two, three].map((node) => [node, undialable] as const);
  expect(kinds(policy, all)).toEqual(["tryNext", "tryNext", "giveUp"]);
});

test("CR4: the outcome is unknown if the last attempt is rejected but an earlier attempt may have taken effect", () => {
  const removed: AttemptFailure = { kind: "unreachable", error: removedNodeError() };
  const certain = new RetryPolicy("repeatable");
  expect(decide(certain, one, removed, pinned)).toMatchObject({ error: { details: { outcome: "not_applied" } } });
  const doubtful = new RetryPolicy("repeatable");
  expect(decide(doubtful, one, failed("timeout"), pinned).kind).toBe("backOff");
  expect(decide(doubtful, one, removed, pinned)).toMatchObject({
    kind: "giveUp",
    error: { code: "unavailable", details: { outcome: "unknown", isMember: false } },
  });
  expect(decide(doubtful, one, failed("forbidden"), pinned)).toMatchObject({
    error: { code: "forbidden", details: { outcome: "unknown" } },
  });
});

describe("after one failure", () => {
  test.each<readonly [string, Repeatability, AttemptFailure, RetryDecision["kind"], boolean]>([
    ["no connection", "repeatable", unreachable, "tryNext", false],
    ["no connection", "once", unreachable, "tryNext", false],
    ["a refused ticket", "repeatable", ticketRefused, "tryNext", false],
    ["a lost connection", "repeatable", failed("unavailable"), "tryNext", true],
    ["a lost connection", "once", failed("unavailable"), "giveUp", true],
    ["an election, proven without effect", "repeatable", notApplied("unavailable"), "tryNext", false],
    ["an election, proven without effect", "once", notApplied("unavailable"), "tryNext", false],
    ["another refusal, proven without effect", "once", notApplied("resource_exhausted"), "giveUp", false],
    ["a timeout", "repeatable", failed("timeout"), "tryNext", true],
    ["a timeout", "once", failed("timeout"), "giveUp", true],
    ["a stopping node", "repeatable", failed("shutting_down"), "tryNext", true],
    ["a stopping node", "once", failed("shutting_down"), "giveUp", true],
    ["a full node", "repeatable", failed("resource_exhausted"), "backOff", true],
    ["a full node", "once", failed("resource_exhausted"), "giveUp", true],
    ["a hint", "repeatable", notLeader(2), "followHint", false],
    ["a hint", "once", notLeader(2), "followHint", false],
    ["no hint", "repeatable", notLeader(), "backOff", false],
    ["no hint", "once", notLeader(), "backOff", false],
    ["a hint to itself", "repeatable", notLeader(1), "backOff", false],
    ["a hint to an unavailable node", "repeatable", notLeader(9), "backOff", false],
    ["a node without members", "repeatable", failed("not_initialized"), "tryNext", false],
    ["a forgotten hello", "once", failed("unauthorized"), "repeatHello", false],
    ["a refusal", "repeatable", failed("forbidden"), "giveUp", false],
    ["a refusal", "once", failed("conflict"), "giveUp", false],
    ["a bug", "repeatable", failed("internal"), "giveUp", true],
    ["a broken disk", "repeatable", failed("disk_full"), "giveUp", true],
  ])("%s, %s", (_name, repeatability, failure, decision, mayHaveTakenEffect) => {
    const policy = new RetryPolicy(repeatability);
    expect(decide(policy, one, failure).kind).toBe(decision);
    expect(policy.mayHaveTakenEffect).toBe(mayHaveTakenEffect);
    expect(policy.lastError).toBe(failure.error);
  });

  test("giving up keeps the node's own error", () => {
    const failure = failed("forbidden");
    expect(decide(new RetryPolicy("repeatable"), one, failure)).toEqual({ kind: "giveUp", error: failure.error });
  });

  test("an error that is marked as retryable is retried", () => {
    const retryable = new AspenError("conflict", "not yet", { retryable: true });
    expect(decide(new RetryPolicy("repeatable"), one, { kind: "failed", error: retryable }).kind).toBe("tryNext");
    expect(decide(new RetryPolicy("once"), one, { kind: "failed", error: retryable }).kind).toBe("giveUp");
  });
});

describe("after several failures", () => {
  test("CR3: a call backs off only after it has tried every endpoint", () => {
    const policy = new RetryPolicy("repeatable");
    const steps = [one, two, three, one, two, three].map((endpoint) => [endpoint, unreachable] as const);
    expect(kinds(policy, steps)).toEqual(["tryNext", "tryNext", "backOff", "tryNext", "tryNext", "backOff"]);
  });

  test("CR2: a bounded number of hints is followed in a row, and again after a wait", () => {
    const policy = new RetryPolicy("repeatable");
    const decisions = Array.from({ length: 5 }, (_, step) =>
      step % 2 === 0 ? decide(policy, one, notLeader(2)).kind : decide(policy, two, notLeader(1)).kind,
    );
    expect(decisions).toEqual(["followHint", "followHint", "followHint", "followHint", "backOff"]);
    policy.nextBackOffMs({ below: () => 0, bytes: () => new Uint8Array() });
    expect(decide(policy, one, notLeader(2)).kind).toBe("followHint");
  });

  test("CR7: a call keeps retrying if any node of the round has accepted the ticket", () => {
    const policy = new RetryPolicy("repeatable");
    const election: [Endpoint, AttemptFailure][] = [
      [one, notApplied("unavailable")],
      [two, ticketRefused],
      [three, unreachable],
    ];
    expect(kinds(policy, election)).toEqual(["tryNext", "tryNext", "backOff"]);
    const refused = [one, two, three].map((node) => [node, ticketRefused] as const);
    expect(kinds(policy, refused)).toEqual(["tryNext", "tryNext", "giveUp"]);
  });

  test("CR7: a call gives up when one node rejected the ticket and no other node accepted it", () => {
    const policy = new RetryPolicy("repeatable");
    const steps: [Endpoint, AttemptFailure][] = [
      [one, unreachable],
      [two, ticketRefused],
      [three, unreachable],
    ];
    expect(kinds(policy, steps)).toEqual(["tryNext", "tryNext", "giveUp"]);
  });

  test("a call gives up when every node responds that it belongs to no cluster", () => {
    const policy = new RetryPolicy("repeatable");
    const steps = nodes.map((endpoint) => [endpoint, failed("not_initialized")] as const);
    expect(kinds(policy, steps)).toEqual(["tryNext", "tryNext", "giveUp"]);
  });

  test("a call repeats its hello once", () => {
    const policy = new RetryPolicy("repeatable");
    const steps = [one, one].map((endpoint) => [endpoint, failed("unauthorized")] as const);
    expect(kinds(policy, steps)).toEqual(["repeatHello", "giveUp"]);
  });

  test("CR4: an unknown outcome stays unknown, even if later attempts had no effect", () => {
    const policy = new RetryPolicy("repeatable");
    decide(policy, one, failed("unavailable"));
    decide(policy, two, notLeader(1));
    expect(policy.mayHaveTakenEffect).toBe(true);
  });

  test("CR4: a request in flight may take effect; after its response the outcome is known", () => {
    const policy = new RetryPolicy("repeatable");
    policy.onSent();
    expect(policy.mayHaveTakenEffect).toBe(true);
    policy.onResponse();
    expect(policy.mayHaveTakenEffect).toBe(false);
  });
});

describe("a pinned endpoint", () => {
  test.each<readonly [string, AttemptFailure, RetryDecision["kind"]]>([
    ["a hint to another node", notLeader(2), "giveUp"],
    ["a hint to itself", notLeader(1), "backOff"],
    ["no hint", notLeader(), "backOff"],
    ["no connection", unreachable, "backOff"],
    ["a refused ticket", ticketRefused, "giveUp"],
    ["no members", failed("not_initialized"), "giveUp"],
  ])("%s", (_name, failure, decision) => {
    expect(decide(new RetryPolicy("repeatable"), one, failure, pinned).kind).toBe(decision);
  });
});

describe("back-offs and timeouts", () => {
  test("back-offs start at 10 to 20 ms, double, and end at 250 to 500 ms", () => {
    const shortest = new RetryPolicy("repeatable");
    const longest = new RetryPolicy("repeatable");
    const lengths = Array.from({ length: 8 }, () => [
      shortest.nextBackOffMs({ below: () => 0, bytes: () => new Uint8Array() }),
      longest.nextBackOffMs({ below: (bound) => bound - 1, bytes: () => new Uint8Array() }),
    ]);
    expect(lengths.slice(0, 3)).toEqual([
      [10, 20],
      [20, 40],
      [40, 80],
    ]);
    expect(lengths.at(-1)).toEqual([limits.backOffBaseMsMax, 2 * limits.backOffBaseMsMax]);
  });

  test("an attempt's timeout doubles after every timeout, and never exceeds the deadline", () => {
    const policy = new RetryPolicy("repeatable");
    expect(policy.attemptTimeoutMs(10_000)).toBe(limits.attemptTimeoutMs);
    decide(policy, one, failed("timeout"));
    expect(policy.attemptTimeoutMs(10_000)).toBe(2 * limits.attemptTimeoutMs);
    expect(policy.attemptTimeoutMs(1_000)).toBe(1_000);
    expect(new RetryPolicy("once").attemptTimeoutMs(60_000)).toBe(60_000);
  });
});
