import { Command, Option } from "commander";
import { wholeNumber } from "../harness/flags.ts";
import { printTable, type Cell } from "../harness/table.ts";
import { measureAspen, measureEtcd, type FleetFlags, type FleetReport } from "./fleet.ts";
import { WATCH_COUNT } from "./members.ts";

type Row = readonly [string, (report: FleetReport) => Cell];

const countOf = (kind: string) => (report: FleetReport) => report.faults.filter(({ what }) => what === kind).length;
const ROWS: readonly Row[] = [
  ["seconds until all have joined", ({ joinMs }) => (joinMs / 1_000).toFixed(1)],
  ["at rest: MiB of the leader, and of the followers", ({ atRest }) => atRest.map((one) => one.residentMib).join(", ")],
  ["at rest: % of a core", ({ atRest }) => atRest.map(({ cpuPercent }) => cpuPercent).join(", ")],
  ["ms from a write to the median watcher", ({ medianDelayMs }) => medianDelayMs],
  ["ms from a write to the last watcher", ({ lastDelayMs }) => lastDelayMs],
  [
    "seconds from the leader's death until all work",
    ({ failover }) => failover && (failover.recoveryMs / 1e3).toFixed(1),
  ],
  ["elections", ({ failover }) => failover?.elections],
  ["leases that the cluster has lost", ({ failover }) => failover?.missingKeys],
  ["leases that clients have given up", countOf("lease")],
  ["failed watches", countOf("watch")],
  ["failed writes", countOf("write")],
];

export const fleetCommand = new Command("fleet")
  .description(`many clients with a lease and ${WATCH_COUNT} watches each, compared with etcd; prints Markdown`)
  .option("--clients <n>", "clients, each with its own connection", wholeNumber, 5_000)
  .option("--ttl <n>", "time to live of each lease, in seconds", wholeNumber, 30)
  .option("--concurrency <n>", "clients that connect at the same time", wholeNumber, 100)
  .option("--seconds <n>", "duration of the measurement at rest", wholeNumber, 10)
  .option("--writes <n>", "writes that all clients watch", wholeNumber, 9)
  .addOption(new Option("--only <system>", "leave out the other system").choices(["aspen", "etcd"]))
  .action(async (flags: FleetFlags) => {
    const reports = new Map<string, FleetReport>();
    if (flags.only !== "aspen") reports.set("etcd", await measureEtcd(flags));
    if (flags.only !== "etcd") reports.set("Aspen", await measureAspen(flags));
    const rows = ROWS.map(([name, cellOf]) => [name, ...Array.from(reports.values(), cellOf)]);
    printTable([`${flags.clients} clients`, ...reports.keys()], rows);
    for (const [name, { faults, failover }] of reports) {
      for (const { what, message } of faults.slice(0, 3)) console.error(`${name}, ${what}: ${message}`);
      const hasFailedOver = failover === undefined || (failover.elections === 1 && failover.missingKeys === 0);
      if (faults.length > 0 || !hasFailedOver) process.exitCode = 1;
    }
  });
