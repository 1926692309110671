import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryDashboard, nodeRecord } from "../../test/memory-dashboard.ts";
import { CLUSTER_UNKNOWN, isFresh, leadershipOf, type ClusterView } from "../state/cluster-view.ts";
import { ClusterLink, type ConnectOptions } from "./cluster-link.ts";

const { client, controller } = new MemoryDashboard();
const clock = createVirtualClock();
/** Nodes that do not answer. */
const lost = new Set<number>();
let refusedTicket: string | undefined;
let silentPid: number | undefined;
let ticket: string;
let view: ClusterView;
let link: ClusterLink;

/** Node 1 leads unless it is lost; then node 2 does. */
async function connect({ endpoint, ticket: used }: ConnectOptions): Promise<AspenClient> {
  const nodeId = endpoint === undefined ? undefined : Number(endpoint.slice(-1));
  const answer = async <Result>(result: Result): Promise<Result> => {
    if (used === refusedTicket) throw new AspenError("unauthorized", "the secret of the ticket is retired");
    if (silentPid !== undefined) throw new AspenError("timeout", "the deadline passed", { details: { silentPid } });
    if (nodeId !== undefined && lost.has(nodeId)) throw new AspenError("unavailable", "no answer");
    return result;
  };
  const metrics = await controller.getMetrics();
  const getMetrics = () => {
    const role = nodeId === (lost.has(1) ? 2 : 1) ? ("leader" as const) : ("follower" as const);
    return answer({ ...metrics, nodeId: nodeId ?? 1, role });
  };
  await getMetrics();
  const currentState = async () => answer(await controller.currentState());
  return {
    ...client,
    cluster: Object.assign(Object.create(controller) as typeof controller, { getMetrics, currentState }),
  };
}

beforeEach(async () => {
  lost.clear();
  silentPid = undefined;
  refusedTicket = undefined;
  ticket = "first";
  view = CLUSTER_UNKNOWN;
  link = new ClusterLink({
    clock,
    findTicket: async () => ({ text: ticket, source: "a test" }),
    connect,
    updateView: (update) => (view = update(view, clock.nowMs())),
    hasLeader: () => leadershipOf(view, clock.nowMs()) !== undefined,
  });
  link.start();
  await clock.advance(2_000);
});

afterEach(() => clock.settle(link.stop()));

await controller.init([1, 2, 3].map(nodeRecord));

function freshNodes(): readonly number[] {
  return view.nodes.flatMap(({ member, reading }) =>
    reading !== undefined && isFresh(reading, clock.nowMs()) ? [member.nodeId] : [],
  );
}

test("UC1: the loss of a node is seen by its age, and the others are still shown", async () => {
  expect(freshNodes()).toEqual([1, 2, 3]);
  expect(leadershipOf(view, clock.nowMs())?.leader).toBe(1);
  lost.add(1);
  await clock.advance(5_000);
  expect(freshNodes()).toEqual([2, 3]);
  expect(leadershipOf(view, clock.nowMs())?.leader).toBe(2);
  expect(view.nodes[0]?.failure).toMatchObject({ reason: "no answer" });
  lost.clear();
  await clock.advance(2_000);
  expect(freshNodes()).toEqual([1, 2, 3]);
});

test("UC2: a ticket that is refused is read again", async () => {
  refusedTicket = "first";
  await clock.advance(3_000);
  expect(view.connection).toEqual({ kind: "refused", problem: "the secret of the ticket is retired" });
  expect(view.nodes).toEqual([]);
  ticket = "second";
  await clock.advance(3_000);
  expect(view.connection).toEqual({ kind: "connected" });
});

test("it names the process of a directory for as long as that does not answer", async () => {
  silentPid = 4_711;
  await clock.advance(4_000);
  expect(view.connection).toEqual({ kind: "connecting", problem: expect.stringContaining("process 4711") });
  silentPid = undefined;
  await clock.advance(4_000);
  expect(view.connection).toEqual({ kind: "connected" });
});
