/** All that a producer does not need. A page loads it when it is first used. */
export { cancelJob, clearJobs, pauseQueue, removeJob, replaceJob, resumeQueue, wakeJob } from "./jobs/control.ts";
export { listDead, removeDead, retryAllDead, retryDead } from "./jobs/dead-letters.ts";
export { awaitResult, countOne, getJob, isPaused, listState, listWorkers, untilEmpty } from "./jobs/inspection.ts";
export { buryIfLost } from "./jobs/lost-jobs.ts";
export { countJobs } from "./queue-counts.ts";
export { releaseScheduler, useScheduler } from "./schedules/scheduler.ts";
export { addSchedule, listSchedules, removeSchedule } from "./schedules/schedules.ts";
export { WorkerLoop } from "./worker/worker-loop.ts";
