import { FEATURES } from "../../core/network/features.ts";
import type { Needs } from "../../foundation/feature.ts";
import { readHandlers, type ReadHandlerDeps } from "./read-handlers.ts";
import { SessionNumbers } from "./session-numbers.ts";
import { writeHandlers, type WriteHandlerDeps } from "./write-handlers.ts";

export function keysFeature(
  node: Needs<"nodeId" | "raft" | "state" | "gate" | "space" | "directory" | "peers" | "tickets" | "clock" | "random"> &
    Needs<"clientState" | "fence">,
  uses: Pick<WriteHandlerDeps & ReadHandlerDeps, "leases" | "dueKeys" | "sweeper" | "largeValues">,
) {
  const { state, clientState, fence, space, random } = node;
  const sessions = new SessionNumbers({ state, random });
  const writes = writeHandlers({ ...uses, state: clientState, unfenced: state, fence, space, sessions });
  const handlers = { ...readHandlers({ ...node, ...uses }), ...writes };
  return { name: "keys", handlers, offers: FEATURES };
}
