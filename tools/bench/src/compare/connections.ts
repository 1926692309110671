/** The same operations on Aspen and on etcd. */
import type { connect } from "@aspenjs/client/libp2p";
import { EtcdClient } from "../etcd/client.ts";
import { secureContextIn } from "../etcd/cluster.ts";

/** How any process reaches a cluster. */
export type Target =
  | { readonly kind: "aspen"; readonly clientUrl: string; readonly ticket: string; readonly endpoint?: string }
  | { readonly kind: "etcd"; readonly port: number; readonly certificateDirectory: string | undefined };

export interface Pair {
  readonly key: string;
  readonly value: Uint8Array;
}

export interface Connection {
  put(pair: Pair): Promise<unknown>;
  /** At most `PAIRS_MAX`, in one write. */
  putAll(pairs: readonly Pair[]): Promise<unknown>;
  has(key: string): Promise<boolean>;
  /** Reads keys and values. @returns their number */
  scan(prefix: string): Promise<number>;
  /** The same, with each value as a string. */
  scanText(prefix: string): Promise<number>;
  close(): Promise<void>;
}

const PAIRS_MAX = 125;
const WRITERS = 16;
const DEADLINE_MS = 60_000;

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

/** Writes the pairs at all positions below the count. */
export async function fill(target: Target, count: number, pairAt: (position: number) => Pair): Promise<void> {
  let next = 0;
  const write = async (connection: Connection): Promise<void> => {
    while (next < count) {
      const length = Math.min(PAIRS_MAX, count - next);
      await connection.putAll(Array.from({ length }, () => pairAt(next++)));
    }
  };
  await withConnection(await connectorOf(target), (connection) =>
    Promise.all(Array.from({ length: WRITERS }, () => write(connection))),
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
