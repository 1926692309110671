import type { Feature, Needs } from "../../foundation/feature.ts";
import { handOverMsOf } from "../../foundation/node-config.ts";
import { limits } from "../../limits.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import { Departure, type DepartureDeps } from "./departure.ts";

interface Uses extends Pick<DepartureDeps, "formation" | "content" | "standings" | "warnings"> {
  readonly registry: Pick<RegistryKeeper, "leave">;
  /** Work that needs the cluster as it is. It counts towards `handOverMs`. */
  readonly prepare?: () => Promise<void> | undefined;
}

/**
 * Adds the orderly departure of a node: before it stops, it hands its vote and its content over to the members that
 * stay.
 */
export function departureFeature(
  node: Needs<"nodeId" | "raft" | "transport" | "directory" | "config" | "willBeTakenOver" | "clock" | "logger">,
  uses: Uses,
) {
  const { standings, registry } = uses;
  const logger = node.logger.child({ part: "departure" });
  let departure: Promise<void> | undefined;
  let isDeparting = false;
  let endMs = 0;
  /** @param spentMs how much of `handOverMs` the application has used already, for its running jobs */
  const depart = (onWaiting: (reason: string) => void, spentMs = 0): Promise<void> => {
    if (departure !== undefined) return departure;
    const startMs = node.clock.nowMs();
    const config = { ...node.config, handOverMs: handOverMsOf(node.config) - spentMs };
    endMs = startMs + config.handOverMs;
    const run = (): Promise<void> => {
      isDeparting = true;
      return new Departure({ ...node, ...uses, config, logger, onWaiting }, startMs).run();
    };
    return (departure = uses.prepare?.()?.then(run) ?? run());
  };
  const feature = {
    name: "departure",
    start: () => standings.start(),
    extraStopMs: Math.max(0, handOverMsOf(node.config) - limits.departureMs),
    async stop(reason) {
      try {
        if (reason === "failed") return;
        await depart(() => {});
        await registry.leave();
      } finally {
        standings.stop();
      }
    },
    peerHandlers: {
      announceClosing: (_message, { peerId }) => {
        standings.noteClosing(peerId);
        return isDeparting;
      },
    },
  } satisfies Feature;
  return { ...feature, depart, handOverMsLeft: () => Math.max(0, endMs - node.clock.nowMs()) };
}
