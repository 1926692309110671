/** The same operations on Aspen and on etcd. */
import type { connect } from "@aspenjs/client/libp2p";
import type { AspenCluster } from "../harness/aspen-cluster.ts";
import { inBatches } from "../harness/callers.ts";
import { EtcdClient } from "../etcd/client.ts";
import { secureContextIn, type EtcdCluster, type EtcdMember } from "../etcd/cluster.ts";

/** The data that a process needs to connect to a cluster of Aspen or etcd. */
export type Target =
  | { readonly kind: "aspen"; readonly clientUrl: string; readonly ticket: string; readonly endpoint?: string }
  | { readonly kind: "etcd"; readonly port: number; readonly certificateDirectory: string | undefined };

export interface Pair {
  readonly key: string;
  readonly value: Uint8Array;
}

export interface Connection {
  put(pair: Pair): Promise<unknown>;
  /** Writes up to `PAIRS_MAX` pairs in one request. */
  putAll(pairs: readonly Pair[]): Promise<unknown>;
  has(key: string): Promise<boolean>;
  /** Reads the keys and values with this prefix, and returns how many there are. */
  scan(prefix: string): Promise<number>;
  /** Like `scan`, but also decodes each value as a string. */
  scanText(prefix: string): Promise<number>;
  close(): Promise<void>;
}

const PAIRS_MAX = 125;
const WRITERS = 16;
const DEADLINE_MS = 60_000;

/** @param clientUrl the URL of the built client's module */
export function aspenTarget({ processes }: AspenCluster, clientUrl: string): Target & { readonly kind: "aspen" } {
  return { kind: "aspen", clientUrl, ticket: processes.ticket() };
}

export function etcdTarget({ certificateDirectory }: EtcdCluster, member: EtcdMember): Target {
  return { kind: "etcd", port: member.clientPort, certificateDirectory };
}

export async function connectorOf(target: Target): Promise<() => Promise<Connection>> {
  if (target.kind === "etcd") {
    const { port, certificateDirectory } = target;
    const secureContext = certificateDirectory === undefined ? undefined : secureContextIn(certificateDirectory);
    return async () => etcdConnection(new EtcdClient(port, secureContext));
  }
  const { clientUrl, ticket, endpoint } = target;
  const built = (await import(clientUrl)) as { connect: typeof connect };
  return async () => {
    const client = await built.connect(ticket, {
      deadlineMs: DEADLINE_MS,
      ...(endpoint === undefined ? {} : { endpoint }),
    });
    const { store } = client;
    return {
      put: ({ key, value }) => store.write({ kind: "set", key, value }),
      putAll: (pairs) => store.write({ kind: "setMulti", pairs }),
      has: async (key) => (await store.get({ key })).entry !== undefined,
      scan: async (prefix) => (await store.scan({ range: { kind: "prefix", prefix } })).entries.length,
      scanText: async (prefix) => (await client.scan(prefix)).length,
      close: () => client.close(),
    };
  };
}

export async function withConnection<Result>(
  connect: () => Promise<Connection>,
  task: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const connection = await connect();
  try {
    return await task(connection);
  } finally {
    await connection.close();
  }
}

/** Writes `pairAt(0)` to `pairAt(count - 1)` in batches. */
export async function fill(target: Target, count: number, pairAt: (position: number) => Pair): Promise<void> {
  await withConnection(await connectorOf(target), (connection) =>
    inBatches({ count, size: PAIRS_MAX, callers: WRITERS }, (positions) => connection.putAll(positions.map(pairAt))),
  );
}

function etcdConnection(client: EtcdClient): Connection {
  return {
    put: (pair) => client.put(pair),
    putAll: (pairs) => client.putAll(pairs),
    has: async (key) => (await client.get(key)) !== undefined,
    scan: async (prefix) => (await client.range(prefix)).length,
    scanText: async (prefix) => (await client.range(prefix)).map((value) => value.toString()).length,
    close: async () => client.close(),
  };
}
