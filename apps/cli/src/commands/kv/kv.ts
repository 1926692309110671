import { AspenCommand } from "../../invocation/aspen-command.ts";
import { kvCasCommand } from "./cas.ts";
import { kvDelCommand } from "./del.ts";
import { kvGetCommand } from "./get.ts";
import { kvHistoryCommand } from "./past/history.ts";
import { kvPutCommand } from "./put.ts";
import { kvScanCommand } from "./scan.ts";
import { kvTxnCommand } from "./transaction/txn.ts";
import { kvExportCommand } from "./transfer/export.ts";
import { kvImportCommand } from "./transfer/import.ts";
import { kvWatchCommand } from "./watch.ts";

export function kvCommand(): AspenCommand {
  return new AspenCommand("kv")
    .summary("read and write keys")
    .description("Reads and writes keys. A key is UTF-8 text of 1 to 1,024 bytes; a value is any bytes, of any size.")
    .examples(
      "aspen kv put greeting hello",
      ["aspen kv get greeting -o raw", "only the value"],
      "aspen kv scan user/ --keys-only",
      ["aspen kv put -- -key -value", "arguments that start with a dash follow --"],
    )
    .subcommands(
      kvGetCommand(),
      kvPutCommand(),
      kvDelCommand(),
      kvScanCommand(),
      kvCasCommand(),
      kvTxnCommand(),
      kvWatchCommand(),
      kvHistoryCommand(),
      kvImportCommand(),
      kvExportCommand(),
    );
}
