import { CommanderError, program } from "commander";
import { setup as bundlePrograms } from "../../support/test-runner/bundle-programs.ts";
import { backupsCommand } from "./backups/command.ts";
import { browserCommand } from "./browser/command.ts";
import { changesCommand } from "./changes/command.ts";
import { exitOnSignals } from "./harness/clean-up.ts";
import { compareCommand } from "./compare/compare.ts";
import { coordinationCommand } from "./coordination/compare.ts";
import { costsCommand } from "./costs/command.ts";
import { documentsCommand } from "./documents.ts";
import { embeddedCommand } from "./embedded/command.ts";
import { failoverCommand } from "./failover.ts";
import { fleetCommand } from "./fleet/command.ts";
import { growthCommand } from "./growth/growth.ts";
import { instancesCommand } from "./instances/command.ts";
import { jobsCommand } from "./jobs/command.ts";
import { buildCommand, pairedCommand } from "./paired/command.ts";
import { repeatCommand } from "./repeat/command.ts";
import { serviceCommand } from "./service/command.ts";
import { soakCommand } from "./service/soak.ts";
import { sqlCommand } from "./sql-beside-writer.ts";
import { unauthenticatedCommand } from "./strangers-beside-writer.ts";
import { throughputCommand } from "./throughput.ts";
import { watchersCommand } from "./watchers.ts";

exitOnSignals();
program
  .name("bench")
  .description("Measures a real cluster on this machine. Compare only figures of the same run.")
  .addCommand(throughputCommand, { isDefault: true })
  .addCommand(compareCommand)
  .addCommand(instancesCommand)
  .addCommand(costsCommand)
  .addCommand(pairedCommand)
  .addCommand(serviceCommand)
  .addCommand(soakCommand)
  .addCommand(backupsCommand)
  .addCommand(changesCommand)
  .addCommand(buildCommand)
  .addCommand(coordinationCommand)
  .addCommand(failoverCommand)
  .addCommand(growthCommand)
  .addCommand(watchersCommand)
  .addCommand(sqlCommand)
  .addCommand(unauthenticatedCommand)
  .addCommand(embeddedCommand)
  .addCommand(documentsCommand)
  .addCommand(jobsCommand)
  .addCommand(fleetCommand)
  .addCommand(browserCommand)
  .addCommand(repeatCommand)
  // The benchmarks run bundled programs, as users do. From the sources, a node needs 30 MiB more and starts half as
  // fast.
  .hook("preAction", (_, command) =>
    [
      "backups",
      "browser",
      "build",
      "changes",
      "costs",
      "embedded",
      "instances",
      "jobs",
      "paired",
      "repeat",
      "service",
      "soak",
    ].includes(command.name())
      ? undefined
      : bundlePrograms(),
  );

// After help or a wrong flag, the process ends by itself, because `process.exit` right after the start can hang on a
// busy machine. `program.error` still exits, since a benchmark may have started servers by then.
for (const command of [program, ...program.commands]) {
  command.exitOverride((error) => {
    if (error.code !== "commander.error") throw error;
  });
}
await program.parseAsync().catch((error: unknown) => {
  if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error.exitCode;
});
