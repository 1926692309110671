import type { BackupSettings, NodeConfig } from "@aspenjs/cluster";
import type { AspenError, Logger } from "@aspenjs/runtime";

/** Where an embedded node keeps its data, and which other nodes it forms a cluster with. */
export interface OpenOptions {
  /** The node's data directory. It is created if it is missing. Only one node at a time can use it. */
  readonly directory: string;
  /**
   * Lets several processes of one user, or a module that is loaded again, open the directory. The first runs the node, and
   * another takes over when it ends. All of them need this option. The others may leave out the first one's further
   * options, but are refused if they give other values.
   */
  readonly shared?: boolean | undefined;
  /**
   * Where other nodes and clients reach this node: `7600` or `":7600"` for all interfaces, `"host:7600"`, or a multiaddr.
   * Without it the node opens no port, or a free one with `mdns`, `libp2pMdns` or `dht`. Pages need `handleUpgrade`, or a
   * port such as `"/ip4/0.0.0.0/tcp/8600/ws"`.
   */
  readonly listen?: string | number | readonly (string | number)[] | undefined;
  /**
   * The addresses of all nodes of the cluster, such as `["a:7600", "b:7600", "c:7600"]`. The node's own address may be
   * among them. A name stands for all its addresses. Needs `listen` and `secret`.
   */
  readonly peers?: readonly string[] | undefined;
  /**
   * How many instances of the application vote. Further instances serve without a vote, and replace a voter that
   * leaves. With one DNS name for all instances, or with discovery, the first start needs this number, and waits for
   * that many. Default: the current number of voters, and at least 3.
   */
  readonly voters?: number | undefined;
  /**
   * With `false`, this instance holds a copy of the data, and never gets a vote, founds a cluster or counts as a safe
   * copy. It is for workers that may be killed at any time. Needs `peers` or discovery. Default `true`.
   */
  readonly voter?: boolean | undefined;
  /**
   * The cluster secret: the same on all nodes, and at least 32 characters or bytes long. `openssl rand -hex 32` prints
   * one.
   */
  readonly secret?: string | Uint8Array | undefined;
  /**
   * The addresses that tickets and other nodes get, if not those of `listen`: a forwarded port, for example. A URL such as
   * `wss://example.com/aspen` is for pages, replaces only WebSocket addresses, and may be the same on all nodes.
   */
  readonly announce?: string | readonly string[] | undefined;
  /**
   * The origins whose pages may connect over WebSockets, such as `https://app.example.org`, `https://*.example.org` or
   * `http://localhost:*`. By default all may. Applications that send no `Origin` header are not affected.
   */
  readonly allowedOrigins?: readonly string[] | undefined;
  /**
   * Relays for a node behind a NAT: the URLs that `aspen-node relay` prints, or those of other relays of iroh. Needs
   * the package `@number0/iroh`. The node writes `join.ticket` into its directory.
   */
  readonly iroh?: string | readonly string[] | undefined;
  /** The text of a join ticket. It gives `peers`, `secret` and `iroh`, where they are left out. */
  readonly joinTicket?: string | undefined;
  /**
   * The store of the Raft log in a new directory. An existing directory keeps its store, and is rejected if this names
   * the other one.
   */
  readonly logStore?: "segments" | "lmdb" | undefined;
  /**
   * A module that exports `logStore`, `transport` or both: the functions that `NodeBuilder` takes for a log store and a
   * transport of your own. Give its path, absolute or from the working directory, or its `file:` URL. The node loads it
   * in its own thread. Such a transport gets the addresses in `listen`, `peers` and `announce` that begin with `/` as
   * they are.
   */
  readonly backends?: string | URL | undefined;
  /** Finds the other instances on the local network by multicast DNS, so that `peers` is not needed. Needs `secret`. */
  readonly mdns?: boolean | undefined;
  /** Like `mdns`, but with libp2p's mDNS protocol, so that other libp2p applications find this node too. */
  readonly libp2pMdns?: boolean | undefined;
  /**
   * Finds the other instances by the cluster's DHT. The value is a second port, written as for `listen`, at which this
   * node serves the DHT. Needs `secret`.
   */
  readonly dht?: string | number | readonly (string | number)[] | undefined;
  /** Where other nodes serve the DHT, such as `["a:7601"]`. One that answers is enough, and the node's own may be among them. */
  readonly dhtPeers?: readonly string[] | undefined;
  /** Sends new addresses to all nodes of the DHT at once, by gossipsub. Needs `dht`. */
  readonly dhtGossip?: boolean | undefined;
  /** Sends small changes of documents to the members by gossipsub. Needs `dht`. */
  readonly documentGossip?: boolean | undefined;
  /**
   * Finds the other instances by the TXT records `dnsaddr=MULTIADDR` at `_dnsaddr.NAME`. Needs `listen` and `secret`.
   */
  readonly dnsNames?: readonly string[] | undefined;
  /** Finds the other instances by SRV records, such as `_aspen._tcp.example.org`. Needs `listen` and `secret`. */
  readonly dnsServices?: readonly string[] | undefined;
  /** The DNS servers for `dnsNames` and `dnsServices`, such as `["10.0.0.2:53"]`. Default: those of the system. */
  readonly dnsServers?: readonly string[] | undefined;
  /**
   * How many new instances must have discovered each other before they create a cluster. Default: `voters`. Without
   * either number, a new instance only joins an existing cluster.
   */
  readonly foundingNodes?: number | undefined;
  /**
   * Makes backups regularly, and keeps empty instances from replacing a cluster that has some. `to` is a directory that
   * all instances reach, or a bucket such as `s3://bucket/shop`. Give every instance the same settings.
   */
  readonly backups?: (BackupSettings & { readonly to: string }) | undefined;
  /** How long `open` waits for the cluster. By default it waits for as long as it takes. */
  readonly deadlineMs?: number | undefined;
  /** The deadline of every call of the client that has none of its own. Default 10,000. */
  readonly callDeadlineMs?: number | undefined;
  /**
   * How long `close` may wait for other instances to take over this one's vote and data, from 1,000 to 3,600,000. It must
   * cover the start of a replacement and the transfer. Running jobs get up to the first half of it. Set it 6 s below your
   * platform's grace period. Default 24,000.
   */
  readonly handOverMs?: number | undefined;
  /** Aborts `open`. It has no effect once `open` has resolved. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called with what `open` is waiting for, whenever that changes. Without it and without `logger`, a process warning
   * is emitted after 10 s.
   */
  readonly onWaiting?: ((reason: string) => void) | undefined;
  /**
   * Called once if the node stops by itself, for example because its disk has failed. All calls of the client then fail
   * with the same error. By default the error is emitted as a warning of the process.
   */
  readonly onError?: ((error: AspenError) => void) | undefined;
  /** Receives the node's log, and failed jobs. By default nothing is logged. */
  readonly logger?: Logger | undefined;
  /** Whether calls and jobs make spans in the OpenTelemetry SDK that the application registers. Default: `false`. */
  readonly tracing?: boolean | undefined;
  /** Timeouts, the quota and the other settings of the node. */
  readonly config?: Partial<NodeConfig> | undefined;
}
