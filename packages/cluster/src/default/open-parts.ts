// Building a node, step 1 of 3: opens the parts that touch the disk and the network. These are the lock of the data
// directory, the identity, the log, the state, the blobs, the transport and discovery. `node/add-consensus.ts` is next.
// Tests and the simulation skip this step, and bring parts of their own.
import { openBlobStore } from "@aspenjs/blobs/fs";
import { dataPaths, type LogStoreKind } from "@aspenjs/data-directory";
import { faultError } from "@aspenjs/data-directory/internal";
import {
  assertBuiltInMayOpen,
  assertLogStore,
  availableBytes,
  IdentityFile,
  lockDataDirectory,
  recordPart,
  SecretStoreFile,
  upgradeDirectory,
} from "@aspenjs/data-directory/internal/fs";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogStore, NodeId, PeerGate, Transport } from "@aspenjs/ports";
import type { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import type { RaftFailure } from "@aspenjs/raft";
import { AspenError, SILENT_LOGGER, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { DirectoryGuard, isShortage, realDirectory } from "@aspenjs/runtime/internal/fs";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { withIpAddress } from "@aspenjs/transport/internal/system";
import { createLibp2pTransport, relaysAmong, type Libp2pTransportOptions } from "@aspenjs/transport/libp2p";
import { PeerDirectory } from "../core/network/peer-directory.ts";
import { DRIFT_BOUNDS_DEFAULT, type DriftBounds } from "../core/observation/clock-estimate.ts";
import type { ObservationParts } from "../core/observation/node-observer.ts";
import type { TraceStep } from "../core/replication/trace-step.ts";
import { clientProblem, memoryProblem, NODE_CONFIG_DEFAULTS, type NodeConfig } from "../foundation/node-config.ts";
import { limits } from "../limits.ts";
import type { InstanceSearch, DiscoveryWithSettings } from "../membership/peers/known-peers.ts";
import { createAspenNode } from "../node/add-consensus.ts";
import type { AspenNode } from "../node/aspen-node.ts";
import { openDiscovery, ownSettingsOf, type DiscoveryContext, type DiscoveryOptions } from "./discovery.ts";
import { measureDataDirectory } from "./disk-usage.ts";
import { DocumentDirectory } from "./documents/document-directory.ts";
import { clientsWithin, readFilesMax } from "./file-limit.ts";
import { openBackups, type NodeBackupOptions } from "./open-backups.ts";
import { openLog, type OpenLogStore } from "./open-log.ts";
import { openSqliteState } from "./open-state.ts";
import { assertNodeOptions } from "./option-checks.ts";
import manifest from "@aspenjs/cluster/package.json" with { type: "json" };

/** Where a node keeps its data, which cluster it belongs to, and how it reaches other nodes. */
export interface DefaultNodeOptions {
  /**
   * The directory for the node's identity, log and state. It is created if it is missing. Only one process at a time
   * can use it.
   */
  readonly dataDirectory: string;
  readonly secret: ClusterSecret;
  /**
   * The cluster that the node belongs to from its first start on, as join tickets and `aspen cluster status` name it.
   * If it is left out, it is derived from the secret, which is right until the cluster replaces its first secret.
   */
  readonly clusterId?: string | undefined;
  /**
   * Multiaddrs such as `/ip4/0.0.0.0/tcp/7600`, `/ip4/0.0.0.0/tcp/7601/ws` for WebSockets, or
   * `/ip4/0.0.0.0/udp/7600/quic-v1` for QUIC, in the order of preference. Port 0 picks
   * a free port. With a member's address followed by `/p2p/ID/p2p-circuit`, this node is reached through that member.
   */
  readonly listen: readonly string[];
  /**
   * The addresses at which others reach this node, by default those that it listens on. A URL replaces only the
   * WebSocket addresses.
   */
  readonly announce?: readonly string[] | undefined;
  /**
   * The origins whose pages may connect over WebSockets, such as `https://app.example.org`, `https://*.example.org` or
   * `http://localhost:*`. By default all may. Programs that send no `Origin` header are not affected.
   */
  readonly allowedOrigins?: readonly string[] | undefined;
  /** Lets members that cannot reach each other connect through this node. */
  readonly isRelay?: boolean;
  /** Asks the router of this network, by UPnP, to forward the ports to this node. */
  readonly isPortMapped?: boolean;
  /** The id that the node gets at its first start. The default is a random one. */
  readonly nodeId?: NodeId | undefined;
  /**
   * The store of the Raft log in a new data directory, "segments" by default. An existing directory keeps its store,
   * and is rejected if this names the other one. `withLogStore` overrides it.
   */
  readonly logStore?: LogStoreKind | undefined;
  readonly logger?: Logger;
  readonly config?: Partial<NodeConfig>;
  /**
   * How the node finds peers. If it is left out, the node knows only the member addresses that the cluster has
   * recorded.
   */
  readonly discovery?: DiscoveryOptions;
  /** Makes backups regularly, and keeps empty nodes from replacing a cluster that has some. */
  readonly backups?: NodeBackupOptions | undefined;
  /** The differences between wall clocks that cause a warning and an error in the log. */
  readonly driftBounds?: DriftBounds;
  readonly onFailed?: (failure: RaftFailure) => void;
  /** Wraps each step on the path of writes, for traces. */
  readonly traceStep?: TraceStep | undefined;
}

/** The options of a node whose transport may be your own, and then need not name addresses. */
export interface NodeBuilderOptions extends Omit<DefaultNodeOptions, "listen"> {
  readonly listen?: readonly string[];
  /** Whether clients on this machine have outlived the last run of the node, and so may still hold leases. @internal */
  readonly isTakeover?: boolean;
  /** Asks whether another process will run this node next, which ends a hand-over that is held up. @internal */
  readonly willBeTakenOver?: (() => Promise<boolean>) | undefined;
  /** A source of sockets that another HTTP server has accepted, which the transport serves as WebSockets. @internal */
  readonly upgrades?: Libp2pTransportOptions["upgrades"];
  /** How an instance without a list of members searches for the other instances. @internal */
  readonly search?: InstanceSearch | undefined;
  /** The count that `bootstrap` gets. A restored node waits for the clocks of these nodes. @internal */
  readonly foundingNodeCount?: number | undefined;
}

/** What a node tells a state machine of your own when it opens it. */
export interface StateMachineContext {
  readonly dataDirectory: string;
  readonly logger: Logger;
}

/** The identity and gate that a node gives to a transport of your own. */
export interface TransportContext {
  /** The node's Ed25519 key in libp2p's form. The transport's peer id must belong to it. */
  readonly privateKey: Uint8Array;
  /** The addresses to listen on, from the node's options. It is empty if they leave the choice to the transport. */
  readonly listen: readonly string[];
  /**
   * The addresses that the transport should report as its `addresses`. If it is empty, it reports those that it listens
   * on.
   */
  readonly announce: readonly string[];
  /** The origins whose pages the transport should accept. If it is left out, it accepts all. */
  readonly allowedOrigins?: readonly string[] | undefined;
  readonly isRelay: boolean;
  readonly isPortMapped: boolean;
  /** The incoming connections that the transport should accept: those of all clients, and of unauthenticated peers. */
  readonly limits?: { readonly connectionsMax: number };
  readonly gate: PeerGate;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Opens a state machine of your own for `NodeBuilder.withStateMachine`. */
export type OpenStateMachine = (context: StateMachineContext) => Promise<KeyValueStateMachine>;
/** Creates a transport of your own for `NodeBuilder.withTransport`. */
export type CreateTransport = (context: TransportContext) => Promise<Transport>;

type Closer = () => Promise<void>;

/**
 * Opens a node with its log in files, its state in SQLite and libp2p as transport, unless it is given other parts. The
 * node closes its parts when it stops, and also if it cannot be opened.
 */
export class NodeBuilder {
  readonly #options: NodeBuilderOptions;
  #openLogStore: OpenLogStore | undefined;
  #openStateMachine: OpenStateMachine | undefined;
  #createTransport: CreateTransport = createDefaultTransport;

  /** @throws AspenError `invalid_request` for an unknown option */
  constructor(options: NodeBuilderOptions) {
    assertNodeOptions(options);
    this.#options = { ...options, dataDirectory: realDirectory(options.dataDirectory) };
  }

  withLogStore(open: OpenLogStore): this {
    this.#openLogStore = open;
    return this;
  }

  withStateMachine(open: OpenStateMachine): this {
    this.#openStateMachine = open;
    return this;
  }

  /** Uses a transport of your own. It decides where it listens, and receives the option `listen` if that is given. */
  withTransport(create: CreateTransport): this {
    this.#createTransport = create;
    return this;
  }

  /**
   * Opens the node, which does not listen before its `start`.
   * @throws AspenError if the data directory cannot be used: `corrupt`, `disk_full`, `forbidden`, `conflict` (another
   * process uses it), `unsupported` (a later release wrote it); `invalid_request`: it belongs to another node, has
   * another log store, or the options are inconsistent
   */
  async open(): Promise<AspenNode> {
    const closers: Closer[] = [];
    try {
      return await this.#open(closers);
    } catch (error) {
      await this.#close(closers);
      throw error;
    }
  }

  async #open(closers: Closer[]): Promise<AspenNode> {
    const { dataDirectory, secret, listen = [], nodeId, onFailed } = this.#options;
    const config = await this.#config();
    const { clusterId = clusterIdOf(secret) } = this.#options;
    const logger = this.#logger;
    const clock = createSystemClock();
    const random = createSystemRandom();
    const lock = await lockDataDirectory(dataDirectory);
    closers.push(async () => lock.release());
    const logStore = this.#openLogStore === undefined ? this.#options.logStore : undefined;
    if (this.#openLogStore === undefined) await assertBuiltInMayOpen(dataDirectory, "log");
    await assertLogStore(dataDirectory, logStore);
    await upgradeDirectory(dataDirectory, logger);
    const identityStore = await IdentityFile.open({ directory: dataDirectory, clusterId, random, nodeId, logStore });
    const backups = await this.#openBackups(identityStore, random);
    closers.push(async () => backups?.destination.close());
    const secrets = await SecretStoreFile.open({ directory: dataDirectory, secret, logger });
    const stores = await this.#openStores(identityStore, closers);
    if (this.#options.discovery?.members !== undefined) {
      await forgetWrongStart(identityStore, stores.logStore, clusterId);
    }
    const blobStore = await openBlobStore({
      directory: dataPaths(dataDirectory).blobs,
      graceMs: config.blobGraceMs ?? NODE_CONFIG_DEFAULTS.blobGraceMs,
      // The node protects the blobs that it needs with holds, so adding one must not tag it.
      references: () => [],
    });
    closers.push(() => blobStore.close());
    const documentFiles = new DocumentDirectory(dataPaths(dataDirectory).documents, stores.storageGuard);
    await documentFiles.removeTemporaryFiles();
    const { identity, privateKey } = identityStore;
    const directory = new PeerDirectory();
    directory.trustsAnnouncements =
      this.#options.discovery?.members !== undefined || Boolean(this.#options.announce?.length);
    const transport = await this.#openTransport({ privateKey, gate: directory, clock, random }, config.clientsMax);
    const ports = { transport, directory, clock, random, logger, storageGuard: stores.storageGuard };
    // Discovery uses the current stored secret, because the one in the options may have been retired while the node was
    // away.
    const [present = secret] = secrets.held.secrets;
    const discovery = await this.#openDiscovery({ ...ports, ...identity, dataDirectory, privateKey, secret: present });
    const created = await createAspenNode(
      {
        ...ports,
        ...stores,
        blobStore,
        documentFiles,
        identityStore,
        secrets,
        backups,
        discovery,
        observation: this.#observationParts(),
        measureDisk: () => measureDataDirectory(dataDirectory),
        software: { release: manifest.version, dataVersion: identityStore.version },
        relayIds: relayIdsOf(listen),
        ...(onFailed === undefined ? {} : { onFailed }),
        onClosed: () => lock.release(),
        isTakeover: this.#options.isTakeover,
        willBeTakenOver: this.#options.willBeTakenOver,
        traceStep: this.#options.traceStep,
      },
      config,
    );
    if (created.kind === "fault") throw faultError(created.fault);
    await recordPart(dataDirectory, "state", this.#openStateMachine !== undefined);
    return created.node;
  }

  get #logger(): Logger {
    return this.#options.logger ?? SILENT_LOGGER;
  }

  async #config(): Promise<Partial<NodeConfig> & { readonly clientsMax: number }> {
    const { config = {} } = this.#options;
    const problem = clientProblem(config) ?? memoryProblem(config);
    if (problem !== undefined) throw new AspenError("invalid_request", problem);
    const wanted = config.clientsMax ?? limits.clientsMax;
    return { ...config, clientsMax: clientsWithin(await readFilesMax(), wanted, this.#logger) };
  }

  async #openBackups({ identity: { nodeId }, logStore }: IdentityFile, random: Random) {
    const { backups, dataDirectory: directory } = this.#options;
    const hasOwnStores = (this.#openLogStore ?? this.#openStateMachine) !== undefined;
    return backups && openBackups(backups, { directory, nodeId, logStore, hasOwnStores, random, logger: this.#logger });
  }

  async #openStores(identityStore: IdentityFile, closers: Closer[]) {
    const { dataDirectory, config } = this.#options;
    const { compactionBytes } = { ...NODE_CONFIG_DEFAULTS, ...config };
    const log = { dataDirectory, compactionBytes, logger: this.#logger.child({ part: "log" }) };
    const logStore = await openLog(identityStore, { ...log, openOwn: this.#openLogStore });
    closers.push(() => logStore.close());
    // A log that is complete from its first entry can rebuild the state in any backend.
    if (this.#openStateMachine === undefined && logStore.state.purged.index > 0) {
      await assertBuiltInMayOpen(dataDirectory, "state");
    }
    const logger = this.#logger.child({ part: "state" });
    const storageGuard = new DirectoryGuard(dataDirectory);
    const stateMachine = await (this.#openStateMachine === undefined
      ? openSqliteState({ config: config ?? {}, storageGuard }, logStore, {
          dataDirectory,
          logger,
        })
      : this.#openStateMachine({ dataDirectory, logger }));
    closers.push(() => stateMachine.close());
    const ownParts = [
      ...(this.#openLogStore ? [] : ["log"]),
      ...(this.#openStateMachine ? [] : ["state", "state/state.sqlite"]),
    ];
    storageGuard.watch(["identity.json", ...ownParts], this.#openLogStore ? "node.lock" : "log/claim");
    return { logStore, stateMachine, storageGuard };
  }

  #openTransport(
    context: Pick<TransportContext, "privateKey" | "gate" | "clock" | "random">,
    clientsMax: number,
  ): Promise<Transport> {
    const {
      listen = [],
      announce = [],
      isRelay = false,
      isPortMapped = false,
      allowedOrigins,
      upgrades,
    } = this.#options;
    const logger = this.#logger.child({ part: "transport" });
    // Allow more connections than clients, so that a client beyond the limit can still send its hello, and get an error
    // that names the setting.
    const connectionsMax = Math.min(Number.MAX_SAFE_INTEGER, clientsMax + 2 * limits.unauthenticatedPeersMax);
    const reach = {
      listen,
      announce,
      isRelay,
      isPortMapped,
      ...(allowedOrigins && { allowedOrigins }),
      ...(upgrades && { upgrades }),
    };
    return this.#createTransport({ ...context, ...reach, limits: { connectionsMax }, logger });
  }

  #observationParts(): ObservationParts {
    const { dataDirectory, driftBounds = DRIFT_BOUNDS_DEFAULT } = this.#options;
    // A failure to measure the free space is ignored: not every system reports it, and the stores notice a failing disk
    // themselves.
    return {
      driftBounds,
      diskAvailableBytes: () => availableBytes(dataDirectory).catch(() => undefined),
      memoryBytes: () => {
        try {
          return process.memoryUsage.rss();
        } catch (error) {
          // On Linux, measuring the memory opens a file, which fails when no file descriptor is free.
          if (isShortage(error)) return undefined;
          throw error;
        }
      },
    };
  }

  /** Closes what was opened before a failure, so that the next attempt can open the data directory. */
  async #close(closers: readonly Closer[]): Promise<void> {
    try {
      for (const close of closers.toReversed()) await close();
    } catch (error) {
      this.#logger.log("error", "the parts of a node that did not open cannot be closed", { reason: String(error) });
    }
  }

  async #openDiscovery(context: DiscoveryContext): Promise<DiscoveryWithSettings | undefined> {
    const { discovery, search, foundingNodeCount } = this.#options;
    if (discovery === undefined) return undefined;
    const logger = context.logger.child({ part: "discovery" });
    const opened = await openDiscovery(
      discovery,
      { ...context, logger },
      this.#createTransport !== createDefaultTransport,
    );
    return { ...opened, search, foundingNodeCount, ownSettings: ownSettingsOf(discovery, this.#options) };
  }
}

/**
 * `NodeBuilder` with the default parts. @throws AspenError as `NodeBuilder.open`
 * @example
 * const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/7600"] });
 * await node.start();
 * await node.controller.init([node.record]); // once, to found the cluster
 */
export async function openDefaultNode(options: DefaultNodeOptions): Promise<AspenNode> {
  return new NodeBuilder(options).open();
}

/**
 * Resets the stored cluster id of a node that is still empty. An earlier start with a wrong secret has stored the id of
 * that secret. The other new nodes would adopt it, and wait for a cluster that does not exist.
 */
async function forgetWrongStart(identityStore: IdentityFile, log: LogStore, clusterId: string): Promise<void> {
  const isNew = log.state.last.index === 0 && identityStore.canLearnClusterId;
  if (isNew && identityStore.identity.clusterId !== clusterId) await identityStore.replaceClusterId(clusterId);
}

/** Only the addresses with a relay are parsed, because the others may be those of a transport of the user. */
function relayIdsOf(listen: readonly string[]): readonly string[] {
  return relaysAmong(listen.filter((address) => address.includes("/p2p-circuit"))).map(({ peerId }) => peerId);
}

async function createDefaultTransport(context: TransportContext): Promise<Transport> {
  const listen = await Promise.all(context.listen.map(withIpAddress));
  if (listen.length > 0) return createLibp2pTransport({ ...context, listen });
  throw new AspenError("invalid_request", "a node needs an address in `listen`, such as /ip4/0.0.0.0/tcp/7600");
}
