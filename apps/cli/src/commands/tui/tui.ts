import { UsageError } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";

interface TuiOptions {
  readonly ascii?: boolean;
}

export function tuiCommand(): AspenCommand {
  return new AspenCommand("tui")
    .summary("open the terminal dashboard")
    .description(
      "Shows the whole cluster live: nodes, charts, keys, SQL, leases, the log, and the logs of local nodes. It changes\n" +
        "nothing before you press w. Press ? for its shortcuts.",
    )
    .option("--ascii", "use ASCII characters only (default in a locale without UTF-8)")
    .examples(["aspen tui", 'in the directory of "aspen up", or with a ticket'])
    .run(async ({ options: { ticket, ticketFile, dataDir, endpoint } }, { ascii = false }: TuiOptions) => {
      if (endpoint !== undefined) throw new UsageError("the dashboard shows all nodes; omit --endpoint");
      const { startDashboard } = await import("@aspenjs/tui");
      await startDashboard({ ticket, ticketFile, dataDir, isAscii: ascii });
    });
}
