// For the other packages of Aspen. Any release may change or remove these names.
export {
  describeQueue,
  listQueueNames,
  listQueues,
  workSince,
  type QueueListing,
  type WorkerListing,
} from "./queue-listing.ts";
export { listJobs, type JobListing } from "./job-listing.ts";
export { handlerGraceOfQueue, rejectJobWaits, stopWorkers } from "./jobs/job-waits.ts";
export { errorText } from "./problems.ts";
export { JOB_STATES } from "./job-info.ts";
export { RestoredPauses } from "./restored-pauses.ts";
