import { resolve } from "node:path";
import { DATA_DIRECTORY_DEFAULT } from "@aspenjs/operator/internal/fs";
import { Option } from "commander";
import { argParser, countParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import { Interruption } from "../../terminal/interruption.ts";

interface UpOptions {
  readonly nodes?: number;
  readonly data: string;
  readonly port?: number;
  readonly allowedOrigins?: readonly string[];
  readonly once?: boolean;
}

export function upCommand(): AspenCommand {
  return new AspenCommand("up")
    .summary("run a local cluster")
    .description(
      "Runs a cluster of nodes on this machine, in the foreground. The first start creates the cluster, later ones resume it.\n" +
        "Each node also listens for browsers, on a WebSocket port of the loopback interface.\n" +
        "Nodes that exit are restarted. Ctrl-C stops all nodes; a second Ctrl-C kills them.",
    )
    .option(
      "--nodes <n>",
      `number of nodes, 1 to ${limits.upNodesMax} (default: ${limits.upNodesDefault}, or that of the existing cluster)`,
      countParser(1, limits.upNodesMax),
    )
    .option("--data <directory>", "data of the nodes, and the ticket", argParser(parsePath), DATA_DIRECTORY_DEFAULT)
    .option(
      "--port <port>",
      `first port to try for a new cluster (default: ${limits.upPortDefault})`,
      countParser(1_024, 65_000),
    )
    .option(
      "--allowed-origins <origin...>",
      "origins whose pages may connect, such as https://app.example.org, * or none (default: localhost, on any port)",
    )
    .addOption(
      new Option(
        "--once",
        "run a self-test in a temporary directory: import data, kill the leader meanwhile, and compare the data of all nodes",
      ).conflicts(["data", "allowedOrigins"]),
    )
    .examples(
      ["aspen up", "three nodes, with their data in .aspen"],
      "aspen up --nodes 5 --data /tmp/five --port 7700",
      ["aspen up --allowed-origins http://app.test:5173", "for pages that are not served from localhost"],
      ["aspen up --once", "exits with 0 if all nodes have the same data"],
    )
    .run((invocation, options: UpOptions, command: AspenCommand) => {
      refuseOptions(command, ["dataDir", "endpoint"], 'on "aspen up"; use --data and --port');
      return options.once === true ? selfTest(invocation, options) : run(invocation, options);
    });
}

/** Runs a local cluster in the foreground. The code for that is large, so it is imported only here. */
async function run(invocation: Invocation, { nodes, data, port, allowedOrigins }: UpOptions): Promise<ExitCode> {
  const { host } = invocation;
  // `--data-dir` is a global flag, but `aspen up` stores its cluster in the directory that `--data` names.
  const [{ runInForeground }, { ClusterDirectory }] = await Promise.all([
    import("./foreground.ts"),
    import("./local-cluster/cluster-directory.ts"),
  ]);
  const directory = new ClusterDirectory(resolve(host.workingDirectory, data));
  await runInForeground({ host, directory, nodeCount: nodes, portBase: port, allowedOrigins });
  return EXIT_CODES.ok;
}

async function selfTest(invocation: Invocation, { nodes, port }: UpOptions): Promise<ExitCode> {
  const [{ runSelfTest }, { hasPassed, selfTestReport }] = await Promise.all([
    import("./self-test/self-test.ts"),
    import("./self-test/self-test-report.ts"),
  ]);
  try {
    const result = await runSelfTest(invocation.host, nodes ?? limits.upNodesDefault, port);
    await invocation.print(selfTestReport(result));
    return hasPassed(result) ? EXIT_CODES.ok : EXIT_CODES.failed;
  } catch (error) {
    if (!(error instanceof Interruption)) throw error;
    invocation.hint("aspen: interrupted: the nodes are stopped and their data is removed");
    return EXIT_CODES.failed;
  }
}
