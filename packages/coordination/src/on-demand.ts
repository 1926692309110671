/** The members of partitions and the receiving side of topics, which few pages use. A page loads them at their first use. */
export { joinPartitions } from "./members/partition-member.ts";
export { inboxesOf } from "./topics/inboxes.ts";
