/** Operations on the automatic backups of a cluster, and on what it has learned at their destination. */
import { limits } from "@aspenjs/kv";
import { protocolLimits } from "../limits.ts";
import { BOOLEAN, COUNT, fields, list, message, optional, record, text, type ValueOf } from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";

/** The `reason` in the details of the error with which a replaced cluster rejects a write. */
export const READ_ONLY_REASON = "readOnly";

const NAME = text(80);
const TEXT = text(limits.valueBytesMax);
const SECRET_NAMES = list(protocolLimits.secretsRetiredMax, NAME);

const DESCRIPTION = fields({
  clusterId: text(protocolLimits.clusterIdBytesMax),
  /** The leader's destination, as it names it in messages. */
  location: optional(TEXT),
  seriesId: optional(NAME),
  /** The latest full backup that was begun. */
  begun: optional(NAME),
  /** The public name of the secret for a new record, and those of all secrets of the cluster. */
  secretName: NAME,
  secrets: record({ accepted: SECRET_NAMES, retired: SECRET_NAMES, isConfigured: BOOLEAN }),
});

const REQUEST_STATUS = fields({
  /** The name of the requested backup, once it is verified. */
  verified: optional(NAME),
  /** Why the leader's last attempt has failed, if it has, and how many attempts of this node have. */
  failure: optional(TEXT),
  failureCount: COUNT,
});

export type BackupDescription = ValueOf<typeof DESCRIPTION>;
export type BackupRequestStatus = ValueOf<typeof REQUEST_STATUS>;

const FOR_ADMIN = {
  access: "admin",
  scope: () => "allKeys" as const,
  routing: ROUTING.state,
  retry: "repeatable",
} as const;

export const BACKUP_OPERATIONS = [
  // Lets a cluster that a restore has replaced accept writes again. The response says whether it was read-only.
  operation({ request: message("resumeWrites"), answer: BOOLEAN, tag: 58, ...FOR_ADMIN }),
  operation({ request: message("describeBackups"), answer: DESCRIPTION, tag: 59, ...FOR_ADMIN }),
  // Makes a full backup due, unless one was begun after the named one.
  operation({
    request: message("requestBackup", { after: optional(NAME) }),
    answer: REQUEST_STATUS,
    tag: 60,
    ...FOR_ADMIN,
  }),
];
