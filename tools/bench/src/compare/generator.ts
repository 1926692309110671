/**
 * The process that generates the load for one cluster. Each cluster gets a new process, so that no system is measured
 * with the JIT-compiled code or the garbage that another has left.
 */
import { randomBytes } from "node:crypto";
import { offer } from "../harness/child-program.ts";
import { runClosedLoop, type LoopReport } from "../harness/closed-loop.ts";
import { keys, pick, values } from "../harness/load.ts";
import { connectorOf, withConnection, type Connection, type Target } from "./connections.ts";
import type { Load } from "./rows.ts";

export type LoadGenerator = { runLoad: typeof runLoad };

interface LoadPlan {
  readonly target: Target;
  readonly serverPids: readonly number[];
  readonly load: Load;
  /** The unit of the load's `warmUp` and `duration`, in milliseconds. */
  readonly unitMs: number;
}

const SCANNED_KEYS = 1_000;
const prefixes = [...new Set(keys.map((key) => key.slice(0, -3)))];
const largeKeys = Array.from({ length: 2_000 }, (_, position) => `large/${position}`);
const largeValues = Array.from({ length: 64 }, () => randomBytes(12_000));

const OPERATIONS = {
  put: (connection) => connection.put({ key: pick(keys), value: pick(values) }),
  "put-12kb": (connection) => connection.put({ key: pick(largeKeys), value: pick(largeValues) }),
  get: async (connection) => {
    if (!(await connection.has(pick(keys)))) throw new Error("a get did not find its key");
  },
  scan: (connection) => connection.scan(pick(prefixes)).then(checkScan),
  "scan-text": (connection) => connection.scanText(pick(prefixes)).then(checkScan),
} satisfies Record<string, (connection: Connection) => Promise<unknown>>;

function checkScan(count: number): void {
  if (count !== SCANNED_KEYS) throw new Error(`a scan found ${count} of ${SCANNED_KEYS} keys`);
}

async function runLoad({ target, serverPids, load, unitMs }: LoadPlan): Promise<LoopReport> {
  const { operation, callers, intervalMs } = load;
  const connect = await connectorOf(target);
  const connections: Connection[] = [];
  try {
    while (connections.length < load.connections) connections.push(await connect());
    // Each client makes one call first, which completes its connection. With many clients, that can outlast the
    // warm-up.
    if (connections.length > 1 && operation !== "connect") await Promise.all(connections.map(OPERATIONS[operation]));
    const ofCaller = Array.from({ length: callers }, (_, caller) => connections[caller % connections.length]);
    return await runClosedLoop({
      callers,
      warmUpMs: load.warmUp * unitMs,
      durationMs: load.duration * unitMs,
      serverPids,
      pauseMs: intervalMs === undefined ? undefined : (latencyMs) => intervalMs - latencyMs,
      operation: (caller) => {
        const connection = ofCaller[caller];
        return operation === "connect" || connection === undefined
          ? withConnection(connect, OPERATIONS.get)
          : OPERATIONS[operation](connection);
      },
    });
  } finally {
    await Promise.all(connections.map((connection) => connection.close()));
  }
}

offer({ runLoad });
