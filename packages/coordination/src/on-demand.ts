/**
 * Code that few pages use: all of a queue that a producer does not need, the members of partitions, and the receiving
 * side of topics. A page loads it at its first use.
 */
export { cancelJob, clearJobs, pauseQueue, removeJob, resumeQueue } from "./queue/jobs/control.ts";
export { wakeJob } from "./queue/jobs/wake.ts";
export { listDead, removeDead, retryAllDead, retryDead } from "./queue/jobs/dead-letters.ts";
export { countOne, getJob, isPaused, listState, listWorkers, untilEmpty } from "./queue/jobs/inspection.ts";
export { deadLetterIfLost } from "./queue/jobs/lost-jobs.ts";
export { awaitResult } from "./queue/jobs/result.ts";
export { countJobs } from "./queue/queue-counts.ts";
export { listSchedules } from "./queue/schedules/list-schedules.ts";
export { releaseScheduler, useScheduler } from "./queue/schedules/scheduler.ts";
export { addSchedule, removeSchedule } from "./queue/schedules/schedules.ts";
export { WorkerLoop } from "./queue/worker/worker-loop.ts";
export { addEach, addFirstJobs, planJobs } from "./queue/jobs/replace.ts";
export { joinPartitions } from "./members/partition-member.ts";
export { inboxesOf } from "./topics/inboxes.ts";
