import { lookup } from "node:dns/promises";
import type { ClusterSecret } from "@aspenjs/protocol";
import { parseListenAddress, parseNodeAddress, SECRET_ADVICE, secretOf } from "@aspenjs/protocol/internal";
import { assertOptions, invalid } from "../arguments.ts";
import { sharedNameError, type PeerEntry } from "../group/group.ts";
import { limits } from "../limits.ts";
import { reasonOf } from "../machine/user-state.ts";
import type { ReplicateOptions } from "../replicated.ts";

const OPTION_NAMES = [
  "directory",
  "listen",
  "peers",
  "secret",
  "onWaiting",
  "onError",
  "acceptChangedOutcomes",
  "logger",
  "signal",
  "deadlineMs",
];
const EXAMPLE = '{ directory: "data", listen: ":7600", peers: ["a:7600", "b:7600", "c:7600"], secret }';

export interface Network {
  readonly listen: readonly string[];
  readonly peers: readonly PeerEntry[];
  readonly secret: ClusterSecret | undefined;
}

/** Checks all options before anything is opened. @throws AspenError `invalid_request` */
export async function networkOf(options: ReplicateOptions): Promise<Network> {
  assertOptions("replicate", options, OPTION_NAMES);
  const { directory, listen, peers = [], secret, logger } = options;
  if (typeof directory !== "string" || directory === "") {
    throw invalid('replicate needs a directory, as in { directory: "data" }');
  }
  if (logger !== undefined && typeof logger?.log !== "function") {
    throw invalid("logger needs the methods log and child");
  }
  for (const name of ["onWaiting", "onError"] as const) {
    if (options[name] !== undefined && typeof options[name] !== "function") throw invalid(`${name} must be a function`);
  }
  if (typeof (options.acceptChangedOutcomes ?? false) !== "boolean") {
    throw invalid("acceptChangedOutcomes is true or false");
  }
  if (!isTexts(peers) || peers.length > limits.peersMax) {
    throw invalid(`peers is an array of at most ${limits.peersMax} addresses, as in ${EXAMPLE}`);
  }
  if (peers.length === 0) {
    // A variable that is missing on one machine must not make that copy a group of its own.
    if (listen === undefined && secret === undefined) return { listen: [], peers: [], secret };
    throw invalid(`listen and secret need peers, as in ${EXAMPLE}. To run alone, give only the directory`);
  }
  const given = [listen ?? []].flat().map((address) => String(address).trim());
  if (given.length === 0) throw invalid(`peers need listen, as in ${EXAMPLE}`);
  if (typeof secret !== "string" && !(secret instanceof Uint8Array)) {
    throw invalid(`peers need a secret. ${SECRET_ADVICE}`);
  }
  const names = new Map(peers.map((name) => [within("peers", () => parseNodeAddress(name.trim())), name.trim()]));
  if (names.size === 1) await assertOneMachine([...names.keys()].join());
  // Not every machine has IPv6, so a port alone includes it only if a peer needs it.
  const hasIp6 = [...names.keys()].some((address) => address.startsWith("/ip6/"));
  const addresses = given
    .flatMap((address) => (hasIp6 && /^:?\d+$/.test(address) ? [address, address.replace(/^:?/, "[::]:")] : address))
    .map((address) => within("listen", () => parseListenAddress(address)));
  return {
    peers: [...names].map(([address, name]) => ({ name, address })),
    secret: within("secret", () => secretOf(secret)),
    listen: await Promise.all(addresses.map(withIpAddress)),
  };
}

async function assertOneMachine(address: string): Promise<void> {
  const host = /^\/dns[46]?\/(?!localhost\/)([^/]+)/.exec(address)?.[1];
  // The name may resolve only later.
  const found = host === undefined ? [] : await lookup(host, { all: true }).catch(() => []);
  if (found.some((one) => found.some((other) => other.family === one.family && other.address !== one.address))) {
    throw sharedNameError(host);
  }
}

async function withIpAddress(address: string): Promise<string> {
  const [, host, rest = ""] = /^\/dns\/([^/]+)(\/.*)$/.exec(address) ?? [];
  if (host === undefined) return address;
  const found = await lookup(host, { order: "ipv4first" }).catch((cause: unknown) => {
    throw invalid(`options.listen: ${host} does not resolve; give the port alone to listen on all interfaces`, cause);
  });
  return `/ip${found.family}/${found.address}${rest}`;
}

function within<Value>(name: string, read: () => Value): Value {
  try {
    return read();
  } catch (cause) {
    throw invalid(`options.${name}: ${reasonOf(cause)}`, cause);
  }
}

function isTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}
