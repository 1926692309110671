import type { NodeObservation } from "@aspenjs/kv";
import { thisProcess } from "@aspenjs/runtime/internal";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import { AddressProber } from "../../core/observation/address-prober.ts";
import { NodeObserver } from "../../core/observation/node-observer.ts";
import type { Needs } from "../../foundation/feature.ts";
import { serviceOf } from "../../tasks/service.ts";
import { DataGauge } from "./data-gauge.ts";
import { nodeHandlers, type NodeHandlerDeps } from "./node-handlers.ts";

type ObservationNeeds = Needs<"observation" | "space" | "faults" | "tickets" | "foundingId"> &
  Needs<"nodeId" | "state" | "transport" | "directory" | "config" | "clock" | "logger">;

export function observationFeature(
  node: ObservationNeeds,
  uses: Pick<NodeHandlerDeps, "clients" | "registry" | "largeValues" | "comparison" | "backups" | "waitingFor">,
) {
  const { nodeId, observation, transport, clock } = node;
  const logger = node.logger.child({ part: "observation" });
  const members = () => node.directory.membership.nodes;
  const observer = observation && new NodeObserver({ ...observation, nodeId, transport, members, clock, logger });
  const observe = async (): Promise<NodeObservation> => {
    const seen = (await observer?.observe()) ?? { nodeId, diskAvailableBytes: undefined, peers: [], reach: undefined };
    const space = node.space.describe();
    return space === undefined ? seen : { ...seen, space };
  };
  // A node without an observer, as in a simulation, knows nothing of its machine.
  const hostName = (): string | undefined => (observation && thisProcess().host) || undefined;
  const hosts = () => ({ hostName: hostName(), peerHosts: observer?.peerHosts ?? [] });
  const prober = new AddressProber(transport);
  const peerHandlers = {
    compareClocks: () => {
      const nowMs = clock.wallMs();
      return { receivedAtMs: nowMs, answeredAtMs: nowMs };
    },
    getHostName: hostName,
    tryAddresses: ({ addresses }, { peerId }) => prober.probe(peerId, addresses),
  } satisfies Partial<PeerHandlers>;
  const handlers = nodeHandlers({ ...node, ...uses, observe, hosts, data: new DataGauge(node) });
  return { ...serviceOf("observation", observer), handlers, peerHandlers, observe, observer };
}
