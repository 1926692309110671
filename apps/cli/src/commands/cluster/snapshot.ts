import { UsageError } from "@aspenjs/operator/internal";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { logIdJson } from "./state-report.ts";

export function clusterSnapshotCommand(): AspenCommand {
  return new AspenCommand("snapshot")
    .summary("take a snapshot on one node")
    .description("Takes a snapshot on one node, and prints the last log entry that it covers.")
    .examples("aspen cluster snapshot --endpoint 127.0.0.1:7601")
    .argument("[words...]")
    .run(async (invocation, words: readonly string[]) => {
      // In etcdctl and consul, `snapshot` takes a file and writes a backup, so such a call is pointed to `cluster
      // backup`.
      if (words.length > 0) {
        throw new UsageError(`to write a file, use: aspen cluster backup ${words.at(-1)}`);
      }
      const logId = await invocation.withClient(({ cluster }) => cluster.triggerSnapshot());
      await invocation.print({
        json: { snapshotLogId: logIdJson(logId) },
        table: () => `snapshot up to index ${logId.index}, term ${logId.term}`,
        raw: () => `${logId.index}\n`,
      });
    });
}
