import { argumentChecks, assertKnownOptions, CALL_FIELDS, wrongCall } from "@aspenjs/kv/internal";
import { addressOfUrl, irohAddressOf, irohRelaysOf, isIrohAddress, isWebSocketAddress } from "@aspenjs/ports/internal";
import { decodeJoinTicket, protocolLimits, type ClusterSecret, type JoinTicket } from "@aspenjs/protocol";
import {
  backupOptionsShape,
  nodeOptionShapes,
  parseListenAddress,
  parseNodeAddress,
  readOption,
  SECRET_ADVICE,
  secretOf,
  ticketError,
  withIp6,
} from "@aspenjs/protocol/internal";
import type { AspenError, Logger } from "@aspenjs/runtime";
import { asLogger, isHostLogger, type LevelLogger } from "@aspenjs/runtime/internal";
import { parseAllowedOrigins } from "@aspenjs/transport/internal";
import { assertBackendsFit, BACKEND_SHAPES, backendsOf, defaultListenOf, type Backends } from "./backend-options.ts";
import type { OpenOptions } from "./open-options-type.ts";

export type { OpenOptions };

/** The options of `open` after validation, with addresses converted to multiaddrs or URLs. */
export interface CheckedOptions extends Omit<OpenOptions, "listen" | "peers" | "secret" | "announce" | keyof Backends> {
  readonly backends: Backends;
  readonly listen: readonly string[];
  /** What `listen` means on a machine with IPv6. This module cannot ask the system, because browsers load it too. */
  readonly dualStackListen: readonly string[];
  readonly peers: readonly string[];
  readonly announce: readonly string[];
  readonly secret: ClusterSecret | undefined;
}

const EXAMPLE =
  'open({ directory: "data" }), or open({ directory: "data", listen: ":7600", peers: ["a:7600", "b:7600", "c:7600"], secret })';
const PEERS_MAX = 64;
const HAND_OVER_MS_MIN = 1_000;

const { is } = argumentChecks;
const texts = is.where("a string or an array of them", (value) =>
  [value].flat().every((each) => typeof each === "string"),
);

const nodeCount = is.satisfying(
  `an integer from 1 to ${PEERS_MAX}`,
  (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= PEERS_MAX,
);

export const LOGGER_SHAPE: ReturnType<typeof argumentChecks.is.satisfying> = is.satisfying(
  "an object with the methods log and child, console, or a logger of pino",
  (value) => is.isFields(value) && isHostLogger(value),
);

const SHAPES = {
  ...nodeOptionShapes(PEERS_MAX),
  ...BACKEND_SHAPES,
  shared: is.boolean,
  tracing: is.boolean,
  voters: nodeCount,
  voter: is.boolean,
  foundingNodes: nodeCount,
  announce: texts,
  allowedOrigins: is.listOf(is.string),
  iroh: texts,
  joinTicket: is.string,
  callDeadlineMs: is.satisfying(
    `a number of milliseconds above 0 and at most ${protocolLimits.deadlineMsMax}`,
    (value) => typeof value === "number" && value > 0 && value <= protocolLimits.deadlineMsMax,
  ),
  handOverMs: is.satisfying(
    `a whole number of milliseconds from ${HAND_OVER_MS_MIN} to ${protocolLimits.deadlineMsMax}`,
    (value) =>
      Number.isInteger(value) && Number(value) >= HAND_OVER_MS_MIN && Number(value) <= protocolLimits.deadlineMsMax,
  ),
  signal: CALL_FIELDS.signal,
  logger: LOGGER_SHAPE,
  backups: backupOptionsShape(false),
  config: is.object({}),
} satisfies Record<keyof OpenOptions, unknown>;

/**
 * Validates and normalises the options of `open`, types included. No error message reveals the secret.
 * @throws AspenError `invalid_request`
 */
export function checkOptions(
  options: Omit<OpenOptions, "logger"> & { readonly logger?: Logger | LevelLogger | undefined },
): CheckedOptions {
  assertKnownOptions(options, SHAPES, EXAMPLE);
  if ({ ...options }.directory === undefined) throw wrongOpenCall("options.directory must be a path");
  for (const name of ["voters", "voter", "handOverMs"] as const) {
    const [outer, inner] = [options[name], options.config?.[name]];
    if (outer !== undefined && inner !== undefined && outer !== inner) {
      throw wrongOpenCall(`options.${name} and options.config.${name} differ: give only one of them`);
    }
  }
  const ticket = readOption("joinTicket", EXAMPLE, () => joinTicketOf(options.joinTicket));
  const relays =
    options.iroh === undefined
      ? irohRelaysOf(ticket?.addresses ?? [])
      : addressesOf("iroh", options.iroh, irohAddressOf);
  // Only the node's thread learns whether the module has a transport. If it has none, the thread repeats these checks.
  const mayHaveTransport = options.backends !== undefined;
  const unlessOwn = (parse: (text: string) => string) => (text: string) =>
    mayHaveTransport && text.startsWith("/") ? text : parse(text);
  const listen = [...addressesOf("listen", options.listen, unlessOwn(parseListenAddress)), ...relays];
  const peers = addressesOf("peers", options.peers ?? peersOf(ticket), unlessOwn(parseNodeAddress));
  const announce = addressesOf("announce", options.announce, (text) =>
    addressOfUrl(text) === text ? unlessOwn(parseNodeAddress)(text) : text,
  );
  readOption("allowedOrigins", EXAMPLE, () => parseAllowedOrigins(options.allowedOrigins ?? []));
  const needsListen = peers.length > 0 || !announce.map(addressOfUrl).every(isWebSocketAddress);
  if (listen.length === 0 && needsListen && !mayHaveTransport) {
    throw wrongOpenCall(`options.listen is missing: ${peers.length > 0 ? "peers" : "announce"} needs it`);
  }
  if (peers.length > 0 && options.secret === undefined && ticket === undefined) {
    throw wrongOpenCall(`options.secret is missing: peers needs it. ${SECRET_ADVICE}`);
  }
  const { secret } = options;
  const checked = secret === undefined ? ticket?.secret : readOption("secret", EXAMPLE, () => secretOf(secret));
  const logger = options.logger && asLogger(options.logger);
  const backends = backendsOf(options);
  if (options.listen === undefined) listen.push(...defaultListenOf(backends));
  assertBackendsFit(backends, { listen, peers, hasSecret: checked !== undefined });
  const listenOn = (hasIp6: boolean) => withIp6(listen, peers, options.listen, hasIp6);
  const addresses = { listen: listenOn(false), dualStackListen: listenOn(true), peers, announce };
  return { ...options, ...addresses, backends, logger, secret: checked };
}

function joinTicketOf(text: string | undefined): JoinTicket | undefined {
  const outcome = text === undefined ? undefined : decodeJoinTicket(text.trim());
  if (outcome?.kind === "refused") throw ticketError(outcome.reason);
  return outcome?.ticket;
}

/**
 * Returns one address for each node in a join ticket, because an address that does not answer would count as a further
 * member. An iroh address is preferred, because it works from anywhere.
 */
function peersOf(ticket: JoinTicket | undefined): string[] {
  const nodes = Map.groupBy(ticket?.addresses ?? [], (address) => address.split("/p2p/").at(-1));
  return [...nodes.values()].flatMap(
    (addresses) => addresses.find(isIrohAddress) ?? addresses.slice(0, 1).map(withoutPeerId),
  );
}

/**
 * Drops the peer id, because the node at this address may have got a new disk. An address through a relay or a `dnsaddr`
 * record keeps it, because only the id says which node is meant.
 */
function withoutPeerId(address: string): string {
  return /\/p2p-circuit|^\/dnsaddr\//.test(address) ? address : address.replace(/\/p2p\/[^/]+$/, "");
}

function addressesOf(name: string, given: OpenOptions["listen"], parse: (text: string) => string): string[] {
  return readOption(name, EXAMPLE, () => [
    ...new Set([given ?? []].flat().map((address) => parse(String(address).trim()))),
  ]);
}

export function wrongOpenCall(problem: string): AspenError {
  return wrongCall(problem, EXAMPLE);
}
