import type { AspenError, Logger } from "@aspenjs/api";
import {
  addressOfUrl,
  argumentChecks,
  assertKnownOptions,
  CALL_FIELDS,
  irohAddressOf,
  irohRelaysOf,
  isIrohAddress,
  isWebSocketAddress,
  wrongCall,
} from "@aspenjs/api/internal";
import type { NodeConfig } from "@aspenjs/cluster";
import { decodeJoinTicket, protocolLimits, ticketError, type ClusterSecret, type JoinTicket } from "@aspenjs/protocol";
import {
  nodeOptionShapes,
  parseListenAddress,
  parseNodeAddress,
  readOption,
  SECRET_ADVICE,
  secretOf,
  withIp6,
} from "@aspenjs/protocol/internal";
import { parseAllowedOrigins } from "@aspenjs/transport/internal";
import { asLogger, isHostLogger, type LevelLogger } from "./host-logger.ts";

/** Where an embedded node keeps its data, and which other nodes it forms a cluster with. */
export interface OpenOptions {
  /** Holds the data of the node. It is created if it is missing. Only one node at a time can use it. */
  readonly directory: string;
  /**
   * Lets several processes of one user, or a module that is loaded again, open the directory. The first runs the node, and
   * another takes over when it ends. All of them need this option.
   */
  readonly shared?: boolean | undefined;
  /**
   * Where other nodes and clients reach this node: `7600` or `":7600"` for all interfaces, `"host:7600"`, or a multiaddr.
   * Without it the node opens no port. Pages need `handleUpgrade`, or a port such as `"/ip4/0.0.0.0/tcp/8600/ws"`.
   */
  readonly listen?: string | number | readonly (string | number)[] | undefined;
  /**
   * The addresses of all nodes of the cluster, such as `["a:7600", "b:7600", "c:7600"]`. The node's own address may be
   * among them. A name stands for all its addresses. Needs `listen` and `secret`.
   */
  readonly peers?: readonly string[] | undefined;
  /**
   * How many copies vote. Further copies serve without a vote, and take over that of a voter that leaves. With one name
   * for all copies, the first start needs this number, and waits for as many. Default: 3, or as many as vote now.
   */
  readonly voters?: number | undefined;
  /** The same on all nodes, and at least 32 characters or bytes long. `openssl rand -hex 32` prints one. */
  readonly secret?: string | Uint8Array | undefined;
  /**
   * The addresses that tickets and other nodes get, if not those of `listen`: a forwarded port, for example. A URL such as
   * `wss://example.com/aspen` is for pages, replaces only WebSocket addresses, and may be the same on all nodes.
   */
  readonly announce?: string | readonly string[] | undefined;
  /**
   * The origins whose pages may connect over WebSockets, such as `https://app.example.org`, `https://*.example.org` or
   * `http://localhost:*`. By default all may. Programs that send no `Origin` header are not affected.
   */
  readonly allowedOrigins?: readonly string[] | undefined;
  /**
   * For a node behind a router: the URLs that `aspen-node relay` prints, or those of other relays of iroh. Needs the
   * package `@number0/iroh`. The node writes `join.ticket` into its directory.
   */
  readonly iroh?: string | readonly string[] | undefined;
  /** The text of a join ticket. It gives `peers`, `secret` and `iroh`, where they are left out. */
  readonly joinTicket?: string | undefined;
  /** How long `open` waits for the cluster. By default it waits for as long as it takes. */
  readonly deadlineMs?: number | undefined;
  /** For every call of the client that has no deadline of its own. Default 10,000. */
  readonly callDeadlineMs?: number | undefined;
  /** Aborts `open`. It has no effect after that. */
  readonly signal?: AbortSignal | undefined;
  /** Is told what `open` waits for, whenever that changes. Without it and `logger`, the process gets a warning after 10 s. */
  readonly onWaiting?: ((reason: string) => void) | undefined;
  /**
   * Called once if the node stops by itself, for example because its disk has failed. All calls of the client then fail
   * with the same error. By default the error is emitted as a warning of the process.
   */
  readonly onError?: ((error: AspenError) => void) | undefined;
  /** Gets the log of the node. By default there is none. */
  readonly logger?: Logger | undefined;
  /** Timeouts, the quota and the other settings of the node. */
  readonly config?: Partial<NodeConfig> | undefined;
}

/** The options with multiaddrs or URLs for addresses. */
export interface CheckedOptions extends Omit<OpenOptions, "listen" | "peers" | "secret" | "announce"> {
  readonly listen: readonly string[];
  readonly peers: readonly string[];
  readonly announce: readonly string[];
  readonly secret: ClusterSecret | undefined;
}

const EXAMPLE =
  'open({ directory: "data" }), or open({ directory: "data", listen: ":7600", peers: ["a:7600", "b:7600", "c:7600"], secret })';
const PEERS_MAX = 64;

const { is } = argumentChecks;
const texts = is.where("a string or an array of them", (value) =>
  [value].flat().every((each) => typeof each === "string"),
);

const SHAPES = {
  ...nodeOptionShapes(PEERS_MAX),
  shared: is.boolean,
  voters: is.satisfying(
    `an integer from 1 to ${PEERS_MAX}`,
    (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= PEERS_MAX,
  ),
  announce: texts,
  allowedOrigins: is.listOf(is.string),
  iroh: texts,
  joinTicket: is.string,
  callDeadlineMs: is.satisfying(
    `a number of milliseconds above 0 and at most ${protocolLimits.deadlineMsMax}`,
    (value) => typeof value === "number" && value > 0 && value <= protocolLimits.deadlineMsMax,
  ),
  signal: CALL_FIELDS.signal,
  logger: is.satisfying(
    "an object with the methods log and child, console, or a logger of pino",
    (value) => is.isFields(value) && isHostLogger(value),
  ),
  config: is.object({}),
} satisfies Record<keyof OpenOptions, unknown>;

/** For callers without a compiler too. No message holds the secret. @throws AspenError `invalid_request` */
export function checkOptions(
  options: Omit<OpenOptions, "logger"> & { readonly logger?: Logger | LevelLogger | undefined },
): CheckedOptions {
  assertKnownOptions(options, SHAPES, EXAMPLE);
  if ({ ...options }.directory === undefined) throw wrongOpenCall("options.directory must be a path");
  const ticket = readOption("joinTicket", EXAMPLE, () => joinTicketOf(options.joinTicket));
  const relays =
    options.iroh === undefined
      ? irohRelaysOf(ticket?.addresses ?? [])
      : addressesOf("iroh", options.iroh, irohAddressOf);
  const listen = [...addressesOf("listen", options.listen, parseListenAddress), ...relays];
  const peers = addressesOf("peers", options.peers ?? peersOf(ticket), parseNodeAddress);
  const announce = addressesOf("announce", options.announce, (text) =>
    addressOfUrl(text) === text ? parseNodeAddress(text) : text,
  );
  readOption("allowedOrigins", EXAMPLE, () => parseAllowedOrigins(options.allowedOrigins ?? []));
  if (listen.length === 0 && (peers.length > 0 || !announce.map(addressOfUrl).every(isWebSocketAddress))) {
    throw wrongOpenCall(`options.listen is missing: ${peers.length > 0 ? "peers" : "announce"} needs it`);
  }
  if (peers.length > 0 && options.secret === undefined && ticket === undefined) {
    throw wrongOpenCall(`options.secret is missing: peers needs it. ${SECRET_ADVICE}`);
  }
  const { secret } = options;
  const checked = secret === undefined ? ticket?.secret : readOption("secret", EXAMPLE, () => secretOf(secret));
  const logger = options.logger && asLogger(options.logger);
  return { ...options, logger, listen: withIp6(listen, peers, options.listen), peers, announce, secret: checked };
}

function joinTicketOf(text: string | undefined): JoinTicket | undefined {
  const outcome = text === undefined ? undefined : decodeJoinTicket(text.trim());
  if (outcome?.kind === "refused") throw ticketError(outcome.reason);
  return outcome?.ticket;
}

/** One address of each node, since a silent one counts as a further member. That of iroh reaches it from anywhere. */
function peersOf(ticket: JoinTicket | undefined): string[] {
  const nodes = Map.groupBy(ticket?.addresses ?? [], (address) => address.split("/p2p/").at(-1));
  return [...nodes.values()].flatMap((addresses) => addresses.find(isIrohAddress) ?? addresses.slice(0, 1));
}

function addressesOf(name: string, given: OpenOptions["listen"], parse: (text: string) => string): string[] {
  return readOption(name, EXAMPLE, () => [
    ...new Set([given ?? []].flat().map((address) => parse(String(address).trim()))),
  ]);
}

export function wrongOpenCall(problem: string): AspenError {
  return wrongCall(problem, EXAMPLE);
}
