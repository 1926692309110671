// For the other packages of Aspen. Any release may change or remove these names.
export { createQueue, loadQueueCode } from "../create-queue.ts";
export { transact } from "../transactions/transact.ts";
