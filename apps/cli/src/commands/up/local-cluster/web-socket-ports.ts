import type { PlannedNode } from "./cluster-directory.ts";
import { findFreePorts, isFree } from "./free-port.ts";

/** Neither small nor round: a cluster that is stopped now may own the next ports, or those from `--port 8600` on. */
const PORT_DISTANCE = 1_031;
const PORT_BASE_MAX = 65_000;
/** The ports above 1023 that browsers do not connect to, by the Fetch standard. */
const BLOCKED_PORTS = [
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
];

/**
 * Gives each node a port for browsers. A node keeps its port, which is in the tickets of pages, unless another program has
 * taken it: a port that most users never need must not keep the cluster from starting.
 * @throws AspenError `unavailable`
 */
export async function withWebSocketPorts(plan: readonly PlannedNode[]): Promise<Required<PlannedNode>[]> {
  const skipped = [...BLOCKED_PORTS, ...plan.flatMap(({ port, webSocketPort = port }) => [port, webSocketPort])];
  const nodes: Required<PlannedNode>[] = [];
  for (const node of plan) {
    const webSocketPort = (await keptPortOf(node)) ?? (await newPortOf(node, skipped));
    skipped.push(webSocketPort);
    nodes.push({ ...node, webSocketPort });
  }
  return nodes;
}

/** If both ports are taken, the node of a killed `aspen up` is still stopping. */
async function keptPortOf({ port, webSocketPort }: PlannedNode): Promise<number | undefined> {
  if (webSocketPort === undefined) return undefined;
  return !(await isFree(port)) || (await isFree(webSocketPort)) ? webSocketPort : undefined;
}

async function newPortOf({ port }: PlannedNode, skipped: readonly number[]): Promise<number> {
  const base = port + PORT_DISTANCE <= PORT_BASE_MAX ? port + PORT_DISTANCE : port - PORT_DISTANCE;
  const [found = base] = await findFreePorts(1, base, skipped);
  return found;
}
