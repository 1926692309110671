import { absenceOf } from "@aspenjs/operator/internal";
import type { MetricFamily, NodeReading } from "@aspenjs/prometheus";
import { AspenError } from "@aspenjs/runtime";
import { countParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import type { Report } from "../../output/report.ts";
import { probeCluster, probeNode } from "../../probe/cluster-probe.ts";
import type { ConnectOptions, Host } from "../../terminal/host.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";

interface MetricsOptions {
  readonly cluster?: boolean;
  readonly serve?: number | true;
  readonly prefix?: string;
  readonly coordination: boolean;
}

export function metricsCommand(): AspenCommand {
  return new AspenCommand("metrics")
    .summary("print or serve metrics for Prometheus")
    .description(
      "Prints the metrics of one node, or of every member, in the text format of Prometheus. With --serve it serves them over\n" +
        "HTTP at /metrics on the loopback interface, and reads them from the nodes for each scrape. A read-only ticket is\n" +
        'sufficient. Queues and locks have metrics too. "aspen cluster metrics" prints the metrics of a node as tables.',
    )
    .option("--cluster", "read every member at its own address")
    .option(
      "--serve [port]",
      `serve the metrics until Ctrl-C (port ${limits.metricsPortDefault})`,
      countParser(0, 65_535),
    )
    .option("--prefix <prefix>", "where the keys of queues and locks are (default: coordination/, within the ticket)")
    .option("--no-coordination", "leave out the metrics of queues and locks")
    .examples(
      ["aspen metrics --endpoint 127.0.0.1:7600", "one node"],
      ["aspen metrics --cluster --serve 9464", "all members, at http://127.0.0.1:9464/metrics"],
    )
    .run(printOrServe);
}

async function printOrServe(invocation: Invocation, options: MetricsOptions, command: AspenCommand): Promise<void> {
  if (!options.coordination) refuseOptions(command, ["prefix"], "with --no-coordination");
  const { cluster = false, serve, prefix, coordination } = options;
  const { host } = invocation;
  const { endpoint, deadlineMs } = invocation.options;
  const ticket = await invocation.findTicket();
  const { nodeFamilies, coordinationFamilies, expositionText } = await import("@aspenjs/prometheus");
  const { createCoordinationReader } = await import("./coordination-reader.ts");
  const { SCRAPE_WAIT_MS } = await import("@aspenjs/prometheus/internal");
  const note = (text: string): void => invocation.hint(`aspen: ${text}`);
  await using reader = createCoordinationReader(host, { ticket, endpoint, deadlineMs, prefix, note });
  const read = async (): Promise<readonly MetricFamily[]> => {
    const nodes = await readNodes(host, { ticket, endpoint, deadlineMs }, cluster);
    if (!coordination) return nodeFamilies(nodes);
    // Without a leader, reading queues and locks would only time out, and delay the node metrics when they matter most.
    const hasLeader = nodes.some(({ metrics }) => metrics?.leader !== undefined);
    const waitMs = serve === undefined ? deadlineMs : SCRAPE_WAIT_MS;
    return [...nodeFamilies(nodes), ...coordinationFamilies(hasLeader ? await reader.read(waitMs) : reader.unread())];
  };
  if (serve === undefined) return await invocation.print(metricsReport(await read(), expositionText));
  const port = serve === true ? limits.metricsPortDefault : serve;
  await serveUntilInterrupted(invocation, port, async () => expositionText(await read()));
}

/**
 * Reads the metrics of one node, or of all members, of which those that do not answer are reported as down.
 * @throws AspenError `unavailable` if no node answers
 */
async function readNodes(host: Host, options: ConnectOptions, isCluster: boolean): Promise<readonly NodeReading[]> {
  const probe = isCluster ? await probeCluster(host, options) : await probeNode(host, options);
  switch (probe.kind) {
    case "answered":
      return [{ ...probe, nodeId: probe.metrics.nodeId }];
    case "members":
      return probe.members.map(({ member: { nodeId }, probe: result }) =>
        result.kind === "answered"
          ? { ...result, nodeId }
          : { nodeId, metrics: undefined, isTicketRefused: absenceOf(result) === "ticketRefused" },
      );
    case "unreachable":
      throw new AspenError("unavailable", probe.reason);
  }
}

async function serveUntilInterrupted(invocation: Invocation, port: number, read: () => Promise<string>): Promise<void> {
  const { serveMetrics } = await import("@aspenjs/prometheus/http");
  using interruption = watchForInterruption(invocation.host);
  const server = await serveMetrics({ port, read });
  invocation.hint(`aspen: serving metrics at ${server.url}; press Ctrl-C to stop`);
  await interruption.interrupted;
  await server.close();
}

function metricsReport(
  families: readonly MetricFamily[],
  expositionText: (families: readonly MetricFamily[]) => string,
): Report {
  const present = families.filter(({ samples }) => samples.length > 0);
  const lines = present.map(({ name, type, help, samples }) => ({
    name,
    type,
    help,
    samples: samples.map(({ suffix, labels, value }) => ({ name: name + (suffix ?? ""), labels, value })),
  }));
  const text = expositionText(families);
  return { json: lines, jsonLines: lines, table: () => text, raw: () => text };
}
