import type { Feature, Needs } from "../node/feature.ts";
import { SecretRotator } from "./secret-rotator.ts";

export function secretsFeature(
  node: Needs<
    "keyring" | "admission" | "nodeId" | "raft" | "state" | "directory" | "peers" | "clock" | "random" | "logger"
  >,
) {
  const rotator = new SecretRotator({
    ...node,
    logger: node.logger.child({ part: "secrets" }),
    isLeading: () => node.raft.view.role === "leader",
    sendSecrets: (member, secrets) => node.peers.sendSecrets(member, secrets),
    onRetired: () => node.admission.readmit(),
  });
  return {
    name: "secret rotation",
    start: () => rotator.resume(),
    stop: () => rotator.stop(),
    leaderDuty: () => rotator.resume(),
    handlers: { rotateSecret: (request, { ticket }) => rotator.serve(request, ticket.secretName) },
    peerHandlers: { holdSecrets: async ({ secrets }) => ({ isHolding: await rotator.hold(secrets) }) },
  } satisfies Feature;
}
