import { relative } from "node:path";
import { tableView } from "../../output/report.ts";
import type { Host } from "../../terminal/host.ts";
import { Interruption, watchForInterruption } from "../../terminal/interruption.ts";
import { PlainDisplay, TerminalDisplay, type Display } from "./display.ts";
import { LocalCluster, type LocalClusterOptions, type StartedCluster } from "./local-cluster/local-cluster.ts";
import { nodeCountText } from "./local-cluster/node-count.ts";
import { NodeMonitor } from "./node-monitor.ts";
import { nodeTable, stateChangeText } from "./node-table.ts";
import { commandWord } from "../../terminal/command-word.ts";
import { shellAlias } from "./shell-alias.ts";

export type ForegroundOptions = Omit<LocalClusterOptions, "onNotice" | "onNodeChange">;

/** In a narrower terminal the lines of the node table wrap, and cannot be redrawn in place. */
const TABLE_COLUMNS_MIN = 72;

/** Resolves when the user has stopped the cluster and all nodes have exited. */
export async function runInForeground(options: ForegroundOptions): Promise<void> {
  const { host, directory } = options;
  const { output } = host.terminal;
  const canRedraw = output.isTty && output.columns >= TABLE_COLUMNS_MIN;
  const display: Display = canRedraw ? new TerminalDisplay(output) : new PlainDisplay(output);
  const cluster = await LocalCluster.open({
    ...options,
    onNotice: (text) => display.line(text),
    onNodeChange: ({ nodeId, address, state }) => {
      const text = stateChangeText(nodeId, address, state);
      if (text !== undefined) display.line(text);
    },
  });
  const interruption = watchForInterruption(host, () => cluster.killNow());
  try {
    display.line(`starting ${nodeCountText(cluster.nodes.length)} with data in ${displayPath(host, directory.root)}`);
    const started = await interruption.guard(cluster.start());
    display.line(welcomeText(options, cluster, started));
    await monitorUntil(interruption.interrupted, host, cluster, started.ticket, display);
  } catch (error) {
    if (!(error instanceof Interruption)) throw error;
  } finally {
    display.end();
    display.line("stopping all nodes; press Ctrl-C again to kill them");
    await cluster.stop();
    display.line("all nodes are stopped");
    interruption.end();
  }
}

/** Shows the status of the nodes, and prints a line when the leader changes. */
async function monitorUntil(
  end: Promise<void>,
  host: Host,
  cluster: LocalCluster,
  ticket: string,
  display: Display,
): Promise<void> {
  let lastLeaderText = "";
  const onRound = (): void => {
    const rows = cluster.nodes.map(({ nodeId, address, state }) => ({
      nodeId,
      address,
      state,
      reading: monitor.reading(nodeId),
    }));
    const leader = rows.find(({ reading }) => reading.metrics?.role === "leader")?.reading.metrics;
    const leaderText =
      leader === undefined ? lastLeaderText : `node ${leader.nodeId} is the leader, term ${leader.term}`;
    if (leaderText !== lastLeaderText) display.line(leaderText);
    lastLeaderText = leaderText;
    display.status(nodeTable(rows, tableView(host)));
  };
  const monitor = new NodeMonitor(host, ticket, cluster.nodes, onRound, (current) => cluster.renewTicket(current));
  monitor.start();
  try {
    await end;
  } finally {
    await monitor.stop();
  }
}

function welcomeText(
  { host, directory, allowedOrigins }: ForegroundOptions,
  { nodes }: LocalCluster,
  { ticket, clusterId, isResumed }: StartedCluster,
): string {
  const path = displayPath(host, directory.ticketPath);
  const option = ` --ticket-file ${commandWord(directory.ticketPath)}`;
  const alias = shellAlias(host.variables["PATH"] ?? "");
  return [
    `cluster ${clusterId} is ${isResumed ? "resumed" : "created"}`,
    "",
    `admin ticket (keep it secret; also in ${path}):`,
    ticket,
    "",
    `browsers connect at ${nodes.map(({ webSocketUrl }) => webSocketUrl).join(" ")}`,
    `allowed origins: ${allowedOrigins?.join(" ") ?? "localhost, on any port (change with --allowed-origins)"}`,
    'give a page a ticket of its own: "aspen cluster ticket --access write --prefix app/ --ttl 1h"',
    "",
    "try in another terminal:",
    ...(alias === undefined ? [] : [`  ${alias}`]),
    `  aspen kv put greeting hello${option}`,
    `  aspen kv get greeting${option}`,
    `  aspen cluster status${option}`,
    "",
    "ready; press Ctrl-C to stop all nodes, and run the same command again to resume",
    "",
  ].join("\n");
}

function displayPath(host: Host, path: string): string {
  const fromHere = relative(host.workingDirectory, path);
  return fromHere.startsWith("..") ? path : fromHere;
}
