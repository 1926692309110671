import { isAbsolute, resolve } from "node:path";
import type { DriftBounds, NodeConfig } from "@aspenjs/cluster";
import {
  assertSettingsApply,
  driftBoundsProblem,
  NODE_CONFIG_DEFAULTS,
  resolveNodeConfig,
} from "@aspenjs/cluster/internal";
import type { DiscoveryOptions, NodeBackupOptions } from "@aspenjs/cluster/default";
import { loadBackends, type OwnBackends } from "@aspenjs/cluster/internal/default";
import { destinationAddressOf } from "@aspenjs/data-directory/internal/fs";
import { addressOfUrl, irohAddressOf } from "@aspenjs/ports/internal";
import { ClusterSecret } from "@aspenjs/protocol";
import {
  discoveryOptionsOf,
  discoverySourcesOf,
  parseListenAddress,
  parseNodeAddress,
  settingWithoutDht,
  withIp6,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { workingDirectoryProblem } from "@aspenjs/runtime/internal/fs";
import { parseAllowedOrigins } from "@aspenjs/transport/internal";
import { hasIp6 } from "@aspenjs/transport/internal/system";
import { assertListenAddresses, peerIdOfAddress } from "@aspenjs/transport/libp2p";
import type { Configuration } from "./configuration/configuration.ts";
import { originText } from "./configuration/parsed-settings.ts";
import { keyOf } from "./settings/setting-name.ts";
import { SETTING_NAMES, settingOf, type SettingName, type SettingValues } from "./settings/settings.ts";

/** Settings that pass into `NodeOptions` without conversion. */
type FileSettings = Pick<SettingValues, "secretFile" | "joinTicketFile" | "readyFile">;
type PlainSettings = Pick<
  SettingValues,
  "announce" | "allowedOrigins" | "clusterId" | "nodeId" | "logStore" | "logLevel"
>;

export interface BackupOptions extends Pick<NodeBackupOptions, "everyMs" | "keep" | "restore"> {
  /** An absolute path, or the URL of a bucket. */
  readonly to: string;
}

export interface NodeOptions extends FileSettings, PlainSettings {
  readonly dataDirectory: string;
  /** The parts that the module in the setting `backends` replaces. */
  readonly backends: OwnBackends | undefined;
  readonly listen: readonly string[];
  readonly isListenDefault: boolean;
  /** The addresses of iroh relays, through which the node listens too. */
  readonly irohRelays: readonly string[] | undefined;
  readonly isRelay: boolean;
  readonly isPortMapped: boolean;
  readonly secret: ClusterSecret | undefined;
  readonly exitsWithParent: boolean;
  readonly isTracing: boolean;
  readonly config: NodeConfig;
  readonly discovery: DiscoveryOptions;
  readonly driftBounds: DriftBounds;
  readonly backups: BackupOptions | undefined;
  /**
   * Set if a new node searches for its cluster. `foundingNodeCount` is how many new nodes together may initialize one.
   */
  readonly bootstrap: { readonly foundingNodeCount: number | undefined } | undefined;
}

/** Loads the module that the setting `backends` names, if it is set. @throws AspenError `invalid_request` */
export async function backendsOf(configuration: Configuration): Promise<OwnBackends | undefined> {
  const { values, origins } = configuration;
  if (values.backends === undefined) return undefined;
  const given = values.backends;
  const path = withOrigin(configuration, "backends", () => absolutePathOf(given));
  const backends = await loadBackends(path).catch((error: unknown) =>
    withOrigin(configuration, "backends", () => {
      throw error;
    }),
  );
  if (backends.logStore === undefined || values.logStore === undefined) return backends;
  const places = `${originText(origins.logStore)} and the logStore of ${path}`;
  throw new AspenError("invalid_request", `${places} both choose the log; give only one of them`);
}

/**
 * Converts the configuration, and validates it before any file or socket is opened.
 * @throws AspenError `invalid_request`, with the origins of the invalid settings
 */
export function nodeOptionsOf(configuration: Configuration, backends?: OwnBackends): NodeOptions {
  const { values } = configuration;
  const { secret, announce, secretFile, joinTicketFile, clusterId, nodeId, logStore, logLevel, readyFile } = values;
  const hasOwnTransport = backends?.transport !== undefined;
  const { listen, peers, isListOfMembers } = addressesOf(configuration, hasOwnTransport);
  // One flag may hold a comma-separated list, as an environment variable does.
  const allowedOrigins = values.allowedOrigins?.flatMap((text) => text.split(","));
  withOrigin(configuration, "allowedOrigins", () => parseAllowedOrigins(allowedOrigins ?? []));
  const dht = withOrigin(configuration, "dht", () => values.dht?.map(listenAddressOf));
  const dhtPeers = withOrigin(configuration, "dhtPeers", () => values.dhtPeers?.map(dhtPeerAddressOf));
  withOrigin(configuration, "dht", () => dht?.map(peerIdOfAddress));
  withOrigin(configuration, "dhtPeers", () => dhtPeers?.map(peerIdOfAddress));
  assertLearnerHasList(configuration, isListOfMembers);
  assertOneSecret(configuration);
  assertDhtAddress(configuration);
  assertDnsNames(configuration);
  assertConsistent(configuration);
  return {
    dataDirectory: values.dataDir,
    backends,
    listen: withIp6(listen, [], values.listen, hasIp6()),
    allowedOrigins,
    announce,
    secretFile,
    joinTicketFile,
    clusterId,
    nodeId,
    logStore,
    logLevel,
    readyFile,
    isListenDefault: configuration.origins.listen.kind === "default",
    irohRelays: withOrigin(configuration, "iroh", () => values.iroh?.split(",").map(irohAddressOf)),
    isRelay: values.relay,
    isPortMapped: values.upnp,
    secret: secret === undefined ? undefined : withOrigin(configuration, "secret", () => ClusterSecret.parse(secret)),
    exitsWithParent: values.exitWithParent,
    isTracing: values.tracing,
    config: nodeConfigOf(values),
    discovery: {
      ...discoveryOptionsOf({ ...values, dht, dhtPeers }),
      ...(peers && (isListOfMembers ? { members: peers } : { peers })),
    },
    driftBounds: driftBoundsOf(values),
    backups: backupOptionsOf(configuration),
    bootstrap: bootstrapOf(values),
  };
}

/**
 * Converts the addresses of the transport. A transport of the user checks its addresses itself, and chooses where it
 * listens unless `listen` is set.
 */
function addressesOf(configuration: Configuration, hasOwnTransport: boolean) {
  const { values, origins } = configuration;
  const given = hasOwnTransport && origins.listen.kind === "default" ? [] : values.listen;
  const listen = withOrigin(configuration, "listen", () => given.map(listenAddressOf));
  const peers = withOrigin(configuration, "peers", () =>
    values.peers?.flatMap((text) => peerAddressesOf(text, hasOwnTransport)),
  );
  if (hasOwnTransport) return { listen, peers, isListOfMembers: peers?.every(endsWithPeerId) === false };
  withOrigin(configuration, "listen", () => assertListenAddresses(listen));
  withOrigin(configuration, "announce", () => values.announce?.map(addressOfUrl).map(peerIdOfAddress));
  const peerIds = withOrigin(configuration, "peers", () => peers?.map(peerIdOfAddress));
  return { listen, peers, isListOfMembers: peerIds?.includes(undefined) === true };
}

/** Whether the address of a transport of the user names its peer. */
export function endsWithPeerId(address: string): boolean {
  return /\/p2p\/\w+$/.test(address);
}

/**
 * Converts `HOST:PORT` to a multiaddr. A multiaddr is passed on unchecked, because the transport explains its faults
 * best.
 */
function listenAddressOf(text: string): string {
  return text.startsWith("/") ? text : parseListenAddress(text);
}

function dhtPeerAddressOf(text: string): string {
  return text.startsWith("/") ? text : parseNodeAddress(text);
}

/** Parses one value of `peers`, which may be a comma-separated list, as in an environment variable. */
function peerAddressesOf(text: string, hasOwnTransport: boolean): string[] {
  const addresses = text.split(",").map((address) => address.trim());
  // A multiaddr with a peer id is passed on as it is, because libp2p dials kinds that `parseNodeAddress` does not know.
  const isUnchecked = (address: string) => address.startsWith("/") && (hasOwnTransport || /.\/p2p\/\w+$/.test(address));
  return addresses.map((address) => (isUnchecked(address) ? address : parseNodeAddress(address)));
}

function driftBoundsOf({ clockDriftWarnMs, clockDriftAlertMs }: SettingValues): DriftBounds {
  return { warnMs: clockDriftWarnMs, alertMs: clockDriftAlertMs };
}

function bootstrapOf(values: SettingValues): NodeOptions["bootstrap"] {
  const { peers, foundingNodes } = values;
  const isSearching = peers !== undefined || discoverySourcesOf(values).length > 0;
  return isSearching || foundingNodes !== undefined ? { foundingNodeCount: foundingNodes } : undefined;
}

function nodeConfigOf(values: SettingValues): NodeConfig {
  const leaseDriftMs = values.leaseDriftMs === "off" ? undefined : values.leaseDriftMs;
  // The type annotation makes this fail to compile if a field of `NodeConfig` has no setting of the same name.
  const all: NodeConfig = {
    ...values,
    leaseDriftMs,
    isPromotingLearners: values.promoteLearners,
    isClockUnreliable: values.unreliableClock,
  };
  const fields = Object.entries(all).filter(([name]) => name in NODE_CONFIG_DEFAULTS);
  return { ...NODE_CONFIG_DEFAULTS, ...Object.fromEntries(fields) };
}

/** Runs the check of a setting, and prefixes its error with the place where the setting was given. */
function withOrigin<Result>({ origins }: Configuration, name: SettingName, check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    throw new AspenError(error.code, `${originText(origins[name])}: ${error.message}`, { cause: error.cause });
  }
}

/** Only a node that joins by a list of members tells the leader that it must never vote. */
function assertLearnerHasList({ values, origins }: Configuration, isListOfMembers: boolean): void {
  if (values.voter || (isListOfMembers && values.joinTicketFile === undefined && values.foundingNodes === undefined)) {
    return;
  }
  const need = "needs peers as HOST:PORT, and neither join-ticket-file nor founding-nodes";
  throw new AspenError("invalid_request", `${originText(origins.voter)}: a node that is no voter ${need}`);
}

function assertOneSecret({ values, origins }: Configuration): void {
  if (values.secret === undefined || values.secretFile === undefined) return;
  const places = `${originText(origins.secret)} and ${originText(origins.secretFile)}`;
  throw new AspenError("invalid_request", `${places} both set the cluster secret; remove one of them`);
}

function assertDhtAddress({ values, origins }: Configuration): void {
  const name = settingWithoutDht(values);
  if (name === undefined) return;
  throw new AspenError("invalid_request", `${originText(origins[name])}: ${keyOf(name)} requires an address in dht`);
}

function assertDnsNames({ values, origins }: Configuration): void {
  if (values.dnsServers === undefined || (values.dnsNames ?? values.dnsServices) !== undefined) return;
  const problem = "dns-servers requires dns-names or dns-services; the system looks up the names in peers";
  throw new AspenError("invalid_request", `${originText(origins.dnsServers)}: ${problem}`);
}

/** Checks the settings that depend on each other. The error names the affected settings that the user has set. */
function assertConsistent({ values, origins }: Configuration): void {
  const problem = inconsistencyOf(values);
  if (problem === undefined) return;
  const lines = SETTING_NAMES.filter((name) => origins[name].kind !== "default")
    // A setting is listed if resetting it to its default would change the problem.
    .filter((name) => inconsistencyOf({ ...values, [name]: settingOf(name).default }) !== problem)
    .map((name) => `\n  ${keyOf(name)} = ${String(values[name])} (${originText(origins[name])})`);
  throw new AspenError("invalid_request", `${problem}${lines.join("")}`);
}

function inconsistencyOf(values: SettingValues): string | undefined {
  try {
    assertSettingsApply(resolveNodeConfig(values.nodeId ?? 1, nodeConfigOf(values)));
    return driftBoundsProblem(driftBoundsOf(values));
  } catch (error) {
    if (AspenError.isCode(error, "invalid_request")) return error.message;
    throw error;
  }
}

/** Checks the settings of automatic backups, without contacting the destination. @throws AspenError `invalid_request` */
export function backupOptionsOf(configuration: Configuration): BackupOptions | undefined {
  const { values, origins } = configuration;
  const { backupsTo: to, backupsEveryMs: everyMs, backupsKeep: keep, backupsRestore: restore } = values;
  if (restore === "latest" && values.clusterId !== undefined) {
    const problem = "a node with cluster-id cannot join a restored cluster, which has a new id";
    throw new AspenError(
      "invalid_request",
      `${originText(origins.clusterId)}: ${problem}; remove it, or backups-restore`,
    );
  }
  if (to !== undefined) {
    return { to: withOrigin(configuration, "backupsTo", () => locationOf(to)), everyMs, keep, restore };
  }
  const name = (["backupsEveryMs", "backupsKeep", "backupsRestore"] as const).find(
    (each) => values[each] !== undefined,
  );
  if (name === undefined) return undefined;
  throw new AspenError("invalid_request", `${originText(origins[name])}: ${keyOf(name)} requires backups-to`);
}

function locationOf(to: string): string {
  return destinationAddressOf(to).kind === "directory" ? absolutePathOf(to) : to;
}

function absolutePathOf(path: string): string {
  const problem = isAbsolute(path) ? undefined : workingDirectoryProblem();
  if (problem !== undefined) throw new AspenError("invalid_request", problem);
  return resolve(path);
}
