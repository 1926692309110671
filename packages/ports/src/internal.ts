// For the other packages of Aspen. Any release may change or remove these names.
export {
  assertDestinationName,
  chunksUntilAborted,
  isDestinationName,
  raceSignal,
} from "./backups/destination-calls.ts";
export { nodeLimits } from "./limits.ts";
export {
  requireMember,
  requireVoter,
  withLearner,
  withoutNode,
  withPromoted,
  withVoters,
} from "./membership/membership-change.ts";
export { assertMembership, membershipProblem } from "./membership/membership.ts";
export { assertNodeRecord, compareNodeIds, isNodeId } from "./membership/node-record.ts";
export { dialInTurn } from "./network/dial-in-turn.ts";
export { isWebSocketAddress, selectAddresses, selectAddressesOfNodes } from "./network/node-addresses.ts";
export { irohAddressOf, irohRelaysOf, isIrohAddress, relayNodeOf } from "./network/relay-addresses.ts";
export { responderAt, type Responder } from "./network/responder-address.ts";
export { addressOfUrl, webSocketPathOf } from "./network/web-socket-urls.ts";
export { NODE_ROLES } from "./membership/cluster-state.ts";
export { STORAGE_DONE } from "./storage-fault.ts";
