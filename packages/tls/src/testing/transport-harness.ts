import type { IncomingRequest, PeerGate, PeerId, ProtocolHandlers } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Endpoint } from "../endpoint.ts";
import type { TransportLimits } from "../limits.ts";

/** What a case of the acceptance suite asks of the transport that a harness creates. */
export interface HarnessEndpointOptions {
  readonly gate?: PeerGate;
  readonly limits?: Partial<TransportLimits>;
  readonly logger?: Logger;
}

/** What a backend provides to run the acceptance cases. */
export interface TransportHarness {
  /** The clock of the cases and of the endpoints. */
  readonly clock: Clock;
  /** An endpoint that is not started. The same name gives the same peer id and address, also after a restart. */
  create(name: string, options?: HarnessEndpointOptions): Promise<Endpoint>;
  /** Ends an endpoint like a killed process: all its connections break without a goodbye. */
  crash(endpoint: Endpoint): Promise<void>;
}

/** Creates a `SeededRandom` of `@aspenjs/runtime/deterministic`. New code should use that class directly. */
export function createSeededRandom(seed: number): Random {
  return new SeededRandom(seed);
}

export const OPEN_GATE: PeerGate = { mayConnect: () => true, mayUse: () => true };

/** The options of calls that should end quickly. The deadline is long enough for a busy machine. */
export const PROMPT = { deadlineMs: 20_000 };

export const ECHO = "/test/echo/1";

export const MIB = 1_048_576;

/**
 * Limits that are smaller than the defaults, so that the cases fill a queue quickly, but larger than the buffers of any
 * link.
 */
export const SMALL_LIMITS = { bodyBytesMax: 2 * MIB, outgoingBytesMax: 4 * MIB };

export interface Pair {
  readonly client: Endpoint;
  readonly server: Endpoint;
  readonly serverId: PeerId;
  readonly clientId: PeerId;
}

export interface PairOptions {
  readonly server?: HarnessEndpointOptions;
  readonly client?: HarnessEndpointOptions;
  readonly serverHandlers?: Readonly<Record<string, ProtocolHandlers>>;
  readonly clientHandlers?: Readonly<Record<string, ProtocolHandlers>>;
}

/** Answers every request with its own body. */
export const echo = { onRequest: (request: IncomingRequest) => Promise.resolve(request.body) };

/** Never answers a request. */
export const silent = { onRequest: () => new Promise<Uint8Array>(() => {}) };

export const failsWith =
  (...codes: string[]) =>
  (error: unknown): boolean =>
    error instanceof AspenError && codes.includes(error.code);

/** A started endpoint that echoes requests. */
export async function startEcho(
  harness: TransportHarness,
  name: string,
  options?: HarnessEndpointOptions,
): Promise<Endpoint> {
  const endpoint = await harness.create(name, options);
  endpoint.handle(ECHO, echo);
  await endpoint.start();
  return endpoint;
}

export function isConnected(endpoint: Endpoint, peer: Endpoint): boolean {
  return endpoint.connectedPeers.includes(peer.localPeerId);
}

/** Runs `use` with two connected endpoints. */
export async function withPair(
  harness: TransportHarness,
  options: PairOptions,
  use: (pair: Pair) => Promise<void>,
): Promise<void> {
  const server = await harness.create("server", options.server);
  const client = await harness.create("client", options.client);
  for (const [protocol, handlers] of Object.entries(options.serverHandlers ?? {})) server.handle(protocol, handlers);
  for (const [protocol, handlers] of Object.entries(options.clientHandlers ?? {})) client.handle(protocol, handlers);
  try {
    await Promise.all([server.start(), client.start()]);
    await client.connect(addressOf(server), PROMPT);
    await eventually(harness.clock, () => server.connectedPeers.includes(client.localPeerId));
    await use({ client, server, serverId: server.localPeerId, clientId: client.localPeerId });
  } finally {
    await Promise.all([client.stop(), server.stop()]);
  }
}

export function addressOf(endpoint: Endpoint): string {
  const [address] = endpoint.addresses;
  if (address === undefined) throw new Error("the endpoint does not listen");
  return address;
}

const POLL_MS = 5;

/** Polls until the condition is true, and throws after `withinMs`. It is for conditions that no event announces. */
export async function eventually(clock: Clock, isTrue: () => boolean, withinMs = 20_000): Promise<void> {
  const untilMs = clock.nowMs() + withinMs;
  while (!isTrue()) {
    if (clock.nowMs() > untilMs) throw new Error(`the condition is false after ${withinMs} ms`);
    await sleep(clock, POLL_MS);
  }
}

/**
 * The length after which the test pattern repeats. It is prime, so that fragments of any usual size differ from each
 * other.
 */
const PATTERN_BYTES = 65_521;

/** Bytes that depend on their position and the seed, so that a test notices exchanged or missing fragments. */
export function patternedBytes(byteLength: number, seed = 1): Uint8Array {
  const bytes = new Uint8Array(byteLength);
  const patternBytes = Math.min(byteLength, PATTERN_BYTES);
  for (let index = 0; index < patternBytes; index += 1) bytes[index] = index * 31 + seed * 17 + (index >>> 8);
  for (let start = patternBytes; start < byteLength; start += patternBytes) bytes.copyWithin(start, 0, patternBytes);
  return bytes;
}

/** An event that a handler fires and a case waits for. */
export interface Signal {
  readonly promise: Promise<void>;
  readonly fire: () => void;
}

export function createSignal(): Signal {
  const { promise, resolve } = Promise.withResolvers<void>();
  return { promise, fire: resolve };
}
