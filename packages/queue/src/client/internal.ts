// For the other packages of Aspen. Any release may change or remove these names.
export { loadOnDemand as loadQueueCode } from "#platform/on-demand";
export { createQueue } from "../create-queue.ts";
export { transact } from "../transactions/transact.ts";
