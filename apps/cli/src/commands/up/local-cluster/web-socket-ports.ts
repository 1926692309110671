import type { PlannedNode } from "./cluster-directory.ts";
import { findFreePorts, isFree } from "./free-port.ts";

/**
 * The distance from a node's port to its port for browsers. It is neither small nor round, because a cluster that is
 * stopped at the moment may own the next ports, or those from a round number such as `--port 8600` on.
 */
const PORT_DISTANCE = 1_031;
const PORT_BASE_MAX = 65_000;
/** The ports above 1023 that browsers do not connect to, by the Fetch standard. */
const BLOCKED_PORTS = [
  1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10_080,
];

/**
 * Gives each node a port for browsers. A node keeps its port, because the tickets of pages contain it. If another
 * program has taken it, the node gets a new one, so that a port which most users never need cannot block the start.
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

/**
 * Returns the node's stored port for browsers, unless another program has taken it. If the node's main port is taken
 * too, both are held by the node of a killed `aspen up` that is still stopping, so the port is kept.
 */
async function keptPortOf({ port, webSocketPort }: PlannedNode): Promise<number | undefined> {
  if (webSocketPort === undefined) return undefined;
  return !(await isFree(port)) || (await isFree(webSocketPort)) ? webSocketPort : undefined;
}

async function newPortOf({ port }: PlannedNode, skipped: readonly number[]): Promise<number> {
  const base = port + PORT_DISTANCE <= PORT_BASE_MAX ? port + PORT_DISTANCE : port - PORT_DISTANCE;
  const [found = base] = await findFreePorts(1, base, skipped);
  return found;
}
