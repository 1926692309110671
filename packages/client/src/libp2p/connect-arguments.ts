/** The arguments of `connect`, which are the same on Node.js and in a page. */
import { argumentChecks, assertKnownOptions, assertNoSurplus, wrongCall } from "@aspenjs/kv/internal";
import type { PeerGate, Transport } from "@aspenjs/ports";
import { parseNodeAddress, plainTicket } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger, type LogLevel, type Random } from "@aspenjs/runtime";
import { asLogger, isHostLogger } from "@aspenjs/runtime/internal";
import type { TicketSource } from "./renewed-ticket.ts";

/** Which nodes a client uses, and how long it waits for them. */
export interface ConnectOptions {
  /** The deadline for connecting, and for every call that has no deadline of its own. Default 10,000. */
  readonly deadlineMs?: number;
  /** Aborts connecting. Later calls have their own signals. */
  readonly signal?: AbortSignal;
  /**
   * The only address to use: `host:port` or a multiaddr. The node there answers reads itself, and hints about a leader
   * elsewhere are not followed.
   */
  readonly endpoint?: string;
  /** The address of a node that answers reads and serves watches as long as it can, even while another one leads. */
  readonly nearest?: string;
  readonly logger?: Logger;
  /** Whether calls and jobs make spans in the OpenTelemetry SDK that the application registers. Default: `false`. */
  readonly tracing?: boolean | undefined;
  /**
   * Creates a transport of your own, for nodes that use `NodeBuilder.withTransport`. Return a new one with a new peer id
   * at each call; the client starts and stops it. `endpoint` and `nearest` are then addresses of that transport.
   */
  readonly transport?: (context: {
    readonly gate: PeerGate;
    readonly clock: Clock;
    readonly random: Random;
    readonly logger: Logger;
  }) => Transport | Promise<Transport>;
}

/** How a worker or a script reaches a cluster without a ticket. Such a client also follows a restore of its cluster. */
export interface PeerConnectOptions extends Pick<ConnectOptions, "deadlineMs" | "signal" | "logger" | "tracing"> {
  /** The addresses of the instances, as for `open`. One DNS name may stand for all. `undefined` is rejected. */
  readonly peers: readonly string[] | undefined;
  /** The cluster secret, as for `open`. It is never sent. `undefined` is rejected. */
  readonly secret: string | Uint8Array | undefined;
}

/** The same options, whose `logger` may also be `console` or a logger of pino. */
export type WithAnyLogger<Options> = Omit<Options, "logger"> & {
  readonly logger?: Logger | Record<LogLevel, (...parts: never[]) => void> | undefined;
};

export type OptionsWithTicket = ConnectOptions &
  Partial<PeerConnectOptions> & { readonly ticket?: string | TicketSource | undefined };

export type ConnectParameters = [
  (string | TicketSource | WithAnyLogger<OptionsWithTicket> | undefined)?,
  (WithAnyLogger<ConnectOptions> | undefined)?,
];

const { anything: any } = argumentChecks.is;
/**
 * The known option names. Any value passes here, because values are checked where they are used, for both forms of the
 * call.
 */
const FIELDS_BESIDE_TICKET = {
  endpoint: any,
  nearest: any,
  deadlineMs: any,
  signal: any,
  logger: any,
  tracing: any,
  transport: any,
};
const FIELDS = { ticket: any, peers: any, secret: any, ...FIELDS_BESIDE_TICKET };
const TRANSPORT_EXAMPLE = "connect(ticket, { transport: (context) => new Endpoint(backend, context) })";
const EXAMPLE = 'connect(), connect(ticket) or connect({ ticket, endpoint: "localhost:7600" })';

/**
 * Normalises `connect(options)` and `connect(ticket, options)` into one object, with addresses converted to multiaddrs.
 */
export function readOptions(parameters: readonly unknown[], name = "connect"): OptionsWithTicket {
  assertNoSurplus<(...given: ConnectParameters) => unknown>(name, 2, parameters);
  const options = optionsOf(parameters);
  if (options.transport !== undefined && typeof options.transport !== "function") {
    throw wrongCall("options.transport must be a function that creates a transport", TRANSPORT_EXAMPLE);
  }
  const { logger, tracing = false } = options;
  if (typeof tracing !== "boolean") {
    throw wrongCall("options.tracing must be true or false", "connect({ tracing: true })");
  }
  const logging = argumentChecks.is.isFields(logger) && isHostLogger(logger) && { logger: asLogger(logger) };
  const addresses = { ...addressOf("endpoint", options), ...addressOf("nearest", options) };
  const { endpoint, nearest = endpoint } = addresses;
  if (endpoint !== undefined && nearest !== endpoint) {
    throw wrongCall("options.nearest has no effect, because options.endpoint is the only address to use", EXAMPLE);
  }
  return { ...options, ...logging, ...addresses };
}

/**
 * Whether the options ask for a connection by the secret. Unset variables count too, unless there is a ticket, because the
 * default ticket may lead to another cluster.
 */
export function namesPeers(options: OptionsWithTicket): boolean {
  if (options.ticket !== undefined) return (options.peers ?? options.secret) !== undefined;
  return "peers" in options || "secret" in options;
}

/**
 * Validates a ticket, or wraps a ticket function to validate its results.
 * @param remedy the advice in the error for a missing ticket
 */
export function givenTicket(given: unknown, remedy: string): string | TicketSource {
  if (typeof given !== "function") return ticketText(given, remedy);
  return async () => ticketText(await (given as TicketSource)(), "the function has returned none");
}

function ticketText(given: unknown = "", remedy: string): string {
  if (typeof given !== "string") {
    throw wrongCall("the ticket must be a string, or a function that returns one", EXAMPLE);
  }
  const ticket = plainTicket(given);
  if (ticket === "") throw new AspenError("invalid_request", `there is no ticket; ${remedy}`);
  if (/:\d+$|[/\\]/.test(ticket)) {
    throw wrongCall(
      'connect takes the text of a ticket, not an address or a path; read a file with readFile(path, "utf8")',
      EXAMPLE,
    );
  }
  return ticket;
}

function optionsOf(parameters: readonly unknown[]): OptionsWithTicket {
  if (parameters.length === 0) return {};
  const [first, second] = parameters;
  if (first === undefined || typeof first === "string" || typeof first === "function") {
    if (second !== undefined && !isOptions(second)) throw wrongCall("options must be an object", EXAMPLE);
    if (second !== undefined) assertKnownOptions(second, FIELDS_BESIDE_TICKET, EXAMPLE);
    return { ...second, ticket: first as OptionsWithTicket["ticket"] };
  }
  if (!isOptions(first) || second !== undefined) throw wrongCall("give a ticket and options, or only options", EXAMPLE);
  assertKnownOptions(first, FIELDS, EXAMPLE);
  return first;
}

function isOptions(value: unknown): value is ConnectOptions {
  return Object.prototype.toString.call(value) === "[object Object]";
}

function addressOf(name: "endpoint" | "nearest", options: ConnectOptions): ConnectOptions {
  const text: unknown = options[name];
  if (text === undefined) return {};
  if (typeof text !== "string") throw wrongCall(`options.${name} must be a string`, EXAMPLE);
  return { [name]: options.transport === undefined ? parseNodeAddress(text) : text };
}
