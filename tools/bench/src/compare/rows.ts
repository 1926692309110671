/** The rows of the comparison with etcd, and the load for each row that measures requests. */

export const PEERS = ["etcd", "etcd-tls"] as const;
export type SystemName = "aspen" | (typeof PEERS)[number];

/** The names of all rows, in the order in which the tables show them. */
export const ROWS = [
  "put",
  "get",
  "put-one",
  "get-one",
  "put-clients",
  "get-clients",
  "scan",
  "scan-text",
  "put-12kb",
  "cold",
  "paced",
  "connect",
  "memory",
  "recovery",
  "large-value",
  "small-files",
] as const;
export type Row = (typeof ROWS)[number];

export interface Figure {
  readonly title: string;
  /** The unit of the figure. A higher value is better for a rate, and a lower one for every other unit. */
  readonly unit: "/s" | "MiB/s" | "s" | "ms" | "MiB";
}

export interface Load {
  readonly operation: "put" | "get" | "scan" | "scan-text" | "put-12kb" | "connect";
  readonly connections: number;
  readonly callers: number;
  /** The warm-up and the duration are multiples of `--seconds`. */
  readonly warmUp: number;
  readonly duration: number;
  /** A caller starts an operation at most this often. */
  readonly intervalMs?: number;
}

export interface RequestRow {
  readonly row: Row;
  readonly load: Load;
  readonly figures: readonly (Figure & { readonly metric: "opsPerSecond" | "p50Ms" | "p99Ms" | "serverCpuMs" })[];
}

export const COLD = rate("cold", "puts by one caller, new cluster", ["put", 1, 1, 0]);

export const PACED: RequestRow = {
  row: "paced",
  load: { operation: "put", connections: 1, callers: 1, warmUp: 0, duration: 3, intervalMs: 50 },
  figures: [
    { title: "20 puts a second, median latency", unit: "ms", metric: "p50Ms" },
    { title: "20 puts a second, p99 latency", unit: "ms", metric: "p99Ms" },
  ],
};

/**
 * These rows run in this order on one cluster. The loads with one connection come after those with many, so that the
 * JIT compiler has warmed up.
 */
export const LOADED: readonly RequestRow[] = [
  rate("put-clients", "puts by 200 clients", ["put", 200, 200, 0.8]),
  rate("get-clients", "gets by 200 clients", ["get", 200, 200, 0.6]),
  rate("scan", "scans of 1,000 keys", ["scan", 1, 8, 0.4]),
  rate("scan-text", "scans of 1,000 keys as text", ["scan-text", 1, 8, 0.4]),
  {
    row: "connect",
    load: { operation: "connect", connections: 0, callers: 4, warmUp: 0.2, duration: 1 },
    figures: [{ title: "connect, get, close: server CPU", unit: "ms", metric: "serverCpuMs" }],
  },
  rate("get", "gets by 256 callers of one client", ["get", 1, 256, 0.6]),
  rate("get-one", "gets by one caller", ["get", 1, 1, 0.4]),
  rate("put", "puts by 256 callers of one client", ["put", 1, 256, 1]),
  rate("put-one", "puts by one caller", ["put", 1, 1, 0.6]),
  // This row comes last, because it leaves gigabytes of data behind.
  rate("put-12kb", "puts of 12 KB", ["put-12kb", 1, 32, 0.4]),
];

function rate(
  row: Row,
  title: string,
  [operation, connections, callers, warmUp]: [Load["operation"], connections: number, callers: number, warmUp: number],
): RequestRow {
  return {
    row,
    load: { operation, connections, callers, warmUp, duration: 1 },
    figures: [{ title, unit: "/s", metric: "opsPerSecond" }],
  };
}
