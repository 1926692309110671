/** Prints what operations cost at a follower of three nodes, as JSON. It needs `cost-probe.ts` loaded first. */
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { freePorts } from "../../../../support/helpers/free-ports.ts";
import { eventually } from "../../src/bounded-wait.ts";
import { beginFounding, beginTurns, nodeCount, uncounted } from "./cost-probe.ts";
import { countOperations, printAndEnd, resultOf, VALUE } from "./cost-rounds.ts";

const START_MS_MAX = 120_000;

beginFounding();
const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
const [leader, follower, receiver] = await Promise.all([openNode(0), openNode(1), openNode(2)]);
beginTurns();
// Each role has a fixed place in the order of turns, because that order decides which messages travel together.
await resultOf(() => leader.cluster.transferLeadership(leader.nodeId));

const rows = await countOperations(follower, {
  "put at a follower": (key) => follower.put(key, VALUE),
  "get at a follower": (key) => follower.get(key),
});

const topic = follower.topic("topic");
const subscription = await resultOf(() => receiver.topic("topic").subscribe());
const expected: (() => void)[] = [];
void receive();
printAndEnd([...rows, ...(await countOperations(follower, { "message at a follower": deliver }))]);

async function openNode(place: number): ReturnType<typeof open> {
  await eventually(START_MS_MAX, "the nodes before this one start", () => nodeCount() === place);
  const directory = join(process.argv[2] ?? "", String(place));
  return open({ directory, listen: peers[place], peers, secret: "5a".repeat(32), deadlineMs: START_MS_MAX });
}

function deliver(): Promise<unknown> {
  const published = topic.publish(VALUE);
  return uncounted(() => Promise.all([published, new Promise<void>((resolve) => void expected.push(resolve))]));
}

async function receive(): Promise<void> {
  for await (const _ of subscription) expected.shift()?.();
}
