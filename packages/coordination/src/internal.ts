// For the other packages of Aspen. Any release may change or remove these names.
export { PREFIX_DEFAULT } from "@aspenjs/store-kit/internal/primitives";
export {
  coordinationPrefixOf,
  type WaitQueueListing,
  listWaitQueues,
  listServices,
  type ServiceListing,
} from "./listings.ts";
export { counterKeyOf, SPARES_ENDLESS } from "./numbers/counter.ts";
export { decodeMessageBatch } from "./topics/message-batch.ts";
