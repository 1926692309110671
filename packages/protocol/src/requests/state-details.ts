/** The responses to `checkStateDetails` and `checkBackups`: what a node's checks have found. See SPEC.md, section 2. */
import type { Row, RowReader } from "@aspenjs/codec";
import { limits, type BackupStatus, type NodeSpace, type StateDetails } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { textByteLength } from "@aspenjs/runtime/internal";
import type { MessageCodec } from "../fields/message-codec.ts";
import { keyCell, readKey } from "../fields/scalars.ts";

export type StateDetailsAnswer = StateDetails & { readonly nodeId: NodeId };

/**
 * A node lists this task in `failingTasks` while it sees a second cluster with the same secret. It is reported as a
 * task because every client can show a task, whereas the response cannot get an additional field (PE3).
 */
export const OTHER_CLUSTER_TASK = "the check for a second cluster";

/**
 * The names of the tasks of automatic backups. Only `checkBackups` lists them, because a health check that does not
 * know them would count them as faults, for which a supervisor restarts the node.
 */
export const BACKUP_TASKS = {
  backup: "the automatic backup",
  changes: "the backup of changes",
  documents: "the backup of documents",
  content: "the backup of large values",
  overdue: "the schedule of backups",
  marker: "the renewal of the backup marker",
  cleanUp: "the removal of old backups",
  rival: "the check of the backup destination",
  replaced: "the check for a restored cluster",
} as const;

const LOST_KEYS_MAX = 100;
const TASKS_MAX = 16;
const TEXT_CHARACTERS_MAX = 500;
const TEXT_BYTES_MAX = 3 * TEXT_CHARACTERS_MAX;

export const STATE_DETAILS_CODEC: MessageCodec<StateDetailsAnswer> = {
  cells: (details) => [
    details.nodeId,
    details.matchedComparisons,
    details.failedComparisons,
    details.stateRepairs,
    details.disputedWith,
    details.lostValues,
    details.lostKeys.slice(0, LOST_KEYS_MAX).map(keyCell),
    details.space === undefined ? null : spaceRow(details.space),
    ...(details.failingTasks === undefined ? [] : [details.failingTasks.slice(0, TASKS_MAX).map(taskRow)]),
  ],
  read: (row) => ({
    nodeId: row.integer("nodeId", 1),
    matchedComparisons: row.integer("matchedComparisons"),
    failedComparisons: row.integer("failedComparisons"),
    stateRepairs: row.integer("stateRepairs"),
    disputedWith: row.list("disputedWith", limits.peersMax, (items) => items.integer("nodeId", 1)),
    lostValues: row.integer("lostValues"),
    lostKeys: row.list("lostKeys", LOST_KEYS_MAX, readKey),
    space: row.optional((cells) => readSpace(cells.row("space"))),
    ...(row.remaining === 0 ? {} : { failingTasks: row.list("failingTasks", TASKS_MAX, readTask) }),
  }),
};

export const BACKUP_STATUS_CODEC: MessageCodec<{ readonly nodeId: NodeId; readonly backups?: BackupStatus }> = {
  cells: ({ nodeId, backups }) =>
    backups === undefined
      ? [nodeId]
      : [nodeId, backups.everyMs, backups.ageMs ?? null, backups.failingTasks.slice(0, TASKS_MAX).map(taskRow)],
  read: (row) => {
    const nodeId = row.integer("nodeId", 1);
    if (row.remaining === 0) return { nodeId };
    const everyMs = row.integer("everyMs", 1);
    const ageMs = row.optional((cells) => cells.integer("ageMs"));
    return { nodeId, backups: { everyMs, ageMs, failingTasks: row.list("failingTasks", TASKS_MAX, readTask) } };
  },
};

type FailingTask = NonNullable<StateDetails["failingTasks"]>[number];

function taskRow({ task, reason }: FailingTask): Row {
  return [shortened(task), shortened(reason)];
}

function shortened(text: string): string {
  return (textByteLength(text) <= TEXT_BYTES_MAX ? text : text.slice(0, TEXT_CHARACTERS_MAX)).toWellFormed();
}

function readTask(items: RowReader): FailingTask {
  const row = items.row("task");
  const task = { task: row.text("task", TEXT_BYTES_MAX), reason: row.text("reason", TEXT_BYTES_MAX) };
  row.end();
  return task;
}

/** Encodes a node's disk space. `roomBytes` is negative once the node uses its reserve, and is then sent as 0. */
function spaceRow({ status, limit, reserveBytes, roomBytes, quota }: NodeSpace): Row {
  const bytes = [reserveBytes, roomBytes, ...(quota === undefined ? [] : [quota.quotaBytes, quota.usedBytes])];
  return [status, limit, ...bytes.map((count) => Math.max(0, Math.round(count)))];
}

function readSpace(row: RowReader): NodeSpace {
  const space = {
    status: row.word("status", ["ok", "reclaiming", "full"]),
    limit: row.word("limit", ["reserve", "quota"]),
    reserveBytes: row.integer("reserveBytes"),
    roomBytes: row.integer("roomBytes"),
    quota:
      row.remaining === 0 ? undefined : { quotaBytes: row.integer("quotaBytes"), usedBytes: row.integer("usedBytes") },
  };
  row.end();
  return space;
}
