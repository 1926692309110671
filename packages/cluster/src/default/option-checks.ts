/** Refuses unknown options of a node. For example, a misspelled `backup` would leave the node without backups. */
import { assertKnownOptions, is } from "@aspenjs/kv/internal";
import { NODE_CONFIG_DEFAULTS } from "../foundation/node-config.ts";

const EXAMPLE = 'new NodeBuilder({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/7600"] })';

const flag = is.optional(is.boolean);
const texts = is.optional(is.listOf(is.string));
const dht = is.optional(
  is.exactObject({ listen: is.listOf(is.string), entrances: texts, isGossipUsed: flag, isDocumentGossipUsed: flag }),
);

/** The parts that get an option with the shape `anything` check its value. */
const NODE_OPTIONS = {
  dataDirectory: is.string,
  secret: is.anything,
  clusterId: is.string,
  listen: texts,
  announce: texts,
  allowedOrigins: texts,
  isRelay: flag,
  isPortMapped: flag,
  nodeId: is.anything,
  logStore: is.anything,
  logger: is.anything,
  config: is.exactObject(Object.fromEntries(Object.keys(NODE_CONFIG_DEFAULTS).map((name) => [name, is.anything]))),
  discovery: is.exactObject({
    isMdnsUsed: flag,
    isLibp2pMdnsUsed: flag,
    peers: texts,
    members: texts,
    dnsNames: texts,
    dnsServices: texts,
    dnsServers: texts,
    dht,
  }),
  backups: is.anything,
  driftBounds: is.exactObject({ warnMs: is.number, alertMs: is.number }),
  onFailed: is.callback,
  traceStep: is.callback,
  isTakeover: flag,
  willBeTakenOver: is.callback,
  upgrades: is.anything,
  search: is.anything,
  foundingNodeCount: is.number,
};

/** @throws AspenError `invalid_request` */
export function assertNodeOptions(options: unknown): void {
  assertKnownOptions(options, NODE_OPTIONS, EXAMPLE);
}
