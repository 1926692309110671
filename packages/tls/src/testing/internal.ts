// For the other packages of Aspen. Any release may change or remove these names.
export { framesIn, frame, helloFrame } from "./frames.ts";
export { linkCases } from "./link-cases.ts";
export { messageCases } from "./message-cases.ts";
export { requestCases } from "./request-cases.ts";
export { streamCases } from "./stream-cases.ts";
export { transportCases } from "./transport-cases.ts";
export {
  ECHO,
  MIB,
  OPEN_GATE,
  PROMPT,
  addressOf,
  createSeededRandom,
  echo,
  eventually,
  isConnected,
  patternedBytes,
  startEcho,
  withPair,
} from "./transport-harness.ts";

export type { HarnessEndpointOptions, TransportHarness } from "./transport-harness.ts";
