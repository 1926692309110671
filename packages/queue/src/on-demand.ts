/** All of a queue that a producer does not need. A page loads it at its first use. */
export { cancelJob, clearJobs, pauseQueue, removeJob, resumeQueue } from "./jobs/control.ts";
export { wakeJob } from "./jobs/wake.ts";
export { listDead, removeDead, retryAllDead, retryDead } from "./jobs/dead-letters.ts";
export { countOne, getJob, isPaused, listState, listWorkers, untilEmpty } from "./jobs/inspection.ts";
export { deadLetterIfLost } from "./jobs/lost-jobs.ts";
export { awaitResult } from "./jobs/result.ts";
export { countJobs } from "./queue-counts.ts";
export { listSchedules } from "./schedules/list-schedules.ts";
export { releaseScheduler, useScheduler } from "./schedules/scheduler.ts";
export { addSchedule, removeSchedule } from "./schedules/schedules.ts";
export { WorkerLoop } from "./worker/worker-loop.ts";
export { addEach, addFirstJobs, planJobs } from "./jobs/replace.ts";
