import { lookup } from "node:dns/promises";
import { argumentChecks } from "@aspenjs/kv/internal";
import type { ClusterSecret } from "@aspenjs/protocol";
import {
  nodeOptionShapes,
  parseListenAddress,
  parseNodeAddress,
  readOption,
  SECRET_ADVICE,
  secretOf,
  withIp6,
} from "@aspenjs/protocol/internal";
import { reasonOf } from "@aspenjs/raft/internal";
import type { Logger } from "@aspenjs/runtime";
import { hasIp6, withIpAddress } from "@aspenjs/transport/internal/system";
import { assertOptions, invalid } from "../arguments.ts";
import { sharedNameError, type PeerEntry } from "../group/group.ts";
import { limits } from "../limits.ts";
import type { ReplicateOptions } from "../replicated.ts";

const { is } = argumentChecks;
const SHAPES = {
  ...nodeOptionShapes(limits.peersMax),
  acceptChangedOutcomes: is.nullable(is.boolean),
  logger: is.satisfying(
    "an object with the methods log and child",
    (value) => typeof (value as Logger | null)?.log === "function",
  ),
};
const EXAMPLE =
  'replicate(machine, { directory: "data", listen: ":7600", peers: ["a:7600", "b:7600", "c:7600"], secret })';

export interface Network {
  readonly listen: readonly string[];
  readonly peers: readonly PeerEntry[];
  readonly secret: ClusterSecret | undefined;
}

/** Checks all options before anything is opened. @throws AspenError `invalid_request` */
export async function networkOf(options: ReplicateOptions): Promise<Network> {
  assertOptions(options, SHAPES, EXAMPLE);
  const { directory, listen, peers = [], secret } = options;
  if (!directory) throw invalid('replicate needs a directory, as in { directory: "data" }');
  // Files are named in UTF-8, in which all lone surrogates become the same character.
  if (!directory.isWellFormed()) throw invalid("options.directory must be a path without a lone surrogate");
  if (peers.length === 0) {
    // `listen` or `secret` without peers is refused, because an environment variable that is missing on one machine
    // must not make that instance a group of its own.
    if (listen === undefined && secret === undefined) return { listen: [], peers: [], secret };
    throw invalid(`listen and secret need peers, as in ${EXAMPLE}. To run alone, give only the directory`);
  }
  const given = [listen ?? []].flat().map((address) => String(address).trim());
  if (given.length === 0) throw invalid(`peers need listen, as in ${EXAMPLE}`);
  if (secret === undefined) throw invalid(`peers need a secret. ${SECRET_ADVICE}`);
  const names = new Map(
    peers.map((name) => [readOption("peers", EXAMPLE, () => parseNodeAddress(name.trim())), name.trim()]),
  );
  if (names.size === 1) await assertOneMachine([...names.keys()].join());
  const addresses = readOption("listen", EXAMPLE, () =>
    withIp6(given.map(parseListenAddress), [...names.keys()], given, hasIp6()),
  );
  return {
    peers: [...names].map(([address, name]) => ({ name, address })),
    secret: readOption("secret", EXAMPLE, () => secretOf(secret)),
    listen: await Promise.all(addresses.map(withIpAddress)).catch((cause: unknown) => {
      throw invalid(`options.listen: ${reasonOf(cause)}`, cause);
    }),
  };
}

async function assertOneMachine(address: string): Promise<void> {
  const host = /^\/dns[46]?\/(?!localhost\/)([^/]+)/.exec(address)?.[1];
  // A failed lookup is not an error, because the name may begin to resolve only later.
  const found = host === undefined ? [] : await lookup(host, { all: true }).catch(() => []);
  if (found.some((one) => found.some((other) => other.family === one.family && other.address !== one.address))) {
    throw sharedNameError(host);
  }
}
