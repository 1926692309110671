import { AspenCommand } from "../../invocation/aspen-command.ts";

export function clusterResumeWritesCommand(): AspenCommand {
  return new AspenCommand("resume-writes")
    .summary("go on with a cluster that a restore has replaced")
    .description(
      "Lets a cluster accept writes again after a restore or a recovery has made it read-only. The cluster that had " +
        "replaced it becomes read-only when it next reads the destination of backups. The writes of that cluster are " +
        "not merged, and jobs that it has finished run again here.",
    )
    .examples("aspen cluster resume-writes")
    .run(async (invocation) => {
      const wasReadOnly = await invocation.withClient((client) => client.resumeWrites());
      await invocation.print({
        json: { wasReadOnly },
        table: () =>
          wasReadOnly
            ? "the cluster accepts writes again; stop the other cluster, which becomes read-only when it reads of this"
            : "the cluster is not read-only, so nothing was changed",
        raw: () => `${wasReadOnly}\n`,
      });
    });
}
