import { FEATURES } from "../../core/network/features.ts";
import type { Needs } from "../../foundation/feature.ts";
import { readHandlers } from "./read-handlers.ts";
import { SessionNumbers } from "./session-numbers.ts";
import { writeHandlers, type WriteHandlerDeps } from "./write-handlers.ts";

export function keysFeature(
  node: Needs<"nodeId" | "raft" | "state" | "gate" | "space" | "directory" | "peers" | "tickets" | "clock" | "random">,
  uses: Pick<WriteHandlerDeps, "leases" | "writeLevel" | "largeValues">,
) {
  const { nodeId, state, space, directory, peers, clock, random } = node;
  const others = () => directory.membership.nodes.filter((member) => member.nodeId !== nodeId);
  const listFeatures = () => Promise.all(others().map((member) => peers.listFeatures(member)));
  const sessions = new SessionNumbers({ state, listFeatures, clock, random });
  const handlers = { ...readHandlers({ ...node, ...uses }), ...writeHandlers({ ...uses, state, space, sessions }) };
  return { name: "keys", handlers, offers: FEATURES };
}
