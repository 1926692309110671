/** Operations on what a cluster has learned at the destination of its backups. */
import { BOOLEAN, message } from "../operations/field.ts";
import { operation, ROUTING } from "../operations/operation.ts";

/** The `reason` in the details of the error with which a replaced cluster refuses a write. */
export const READ_ONLY_REASON = "readOnly";

export const BACKUP_OPERATIONS = [
  // Lets a cluster that a restore has replaced accept writes again. The answer says whether it was read-only.
  operation({
    request: message("resumeWrites"),
    answer: BOOLEAN,
    tag: 58,
    access: "admin",
    scope: () => "allKeys",
    routing: ROUTING.state,
    retry: "repeatable",
  }),
];
