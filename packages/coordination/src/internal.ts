// For the other packages of Aspen. Any release may change or remove these names.
export { coordinationPrefixOf, listLines, listServices, type LineListing, type ServiceListing } from "./listings.ts";
export {
  describeQueue,
  listQueueNames,
  listQueues,
  workSince,
  type QueueListing,
  type WorkerListing,
} from "./queue/queue-listing.ts";
export { listJobs, type JobListing } from "./queue/job-listing.ts";
export { errorText } from "./queue/problems.ts";
export { JOB_STATES } from "./queue/job-info.ts";
export { counterKeyOf } from "./numbers/counter.ts";
export { PREFIX_DEFAULT } from "./names.ts";
export { decodeMessageBatch } from "./topics/message-batch.ts";
