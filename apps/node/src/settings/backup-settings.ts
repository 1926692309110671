import { backupLimits } from "@aspenjs/protocol/internal";
import type { Setting } from "./setting.ts";

/** The settings of automatic backups, which are the option `backups` of `open`. */
export const BACKUP_SETTINGS = {
  backupsTo: {
    kind: "path",
    section: "backups",
    default: undefined,
    unset: "none: no automatic backups",
    help: "directory or s3://BUCKET/FOLDER for automatic backups, the same for all nodes",
  },
  backupsEveryMs: {
    kind: "number",
    section: "backups",
    unit: "ms",
    min: backupLimits.everyMsMin,
    max: backupLimits.everyMsMax,
    // A default value would appear in the file of `--print-config`, which is then refused without `backups-to`.
    default: undefined,
    unset: String(backupLimits.everyMsDefault),
    help: "time from one backup to the next; requires backups-to",
  },
  backupsKeep: {
    kind: "number",
    section: "backups",
    unit: "backups",
    min: 1,
    max: backupLimits.keepMax,
    default: undefined,
    unset: String(backupLimits.keepDefault),
    help: "how many backups stay; requires backups-to",
  },
  backupsRestore: {
    kind: "choice",
    section: "backups",
    choices: ["latest", "none"],
    default: undefined,
    unset: "they wait if there are backups",
    help: "what empty nodes restore from backups-to when they would found a cluster by peers or founding-nodes",
  },
} as const satisfies Readonly<Record<string, Setting>>;
