import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { JobContext } from "aspen";
import { aspen, orders, shipments } from "./queues.ts";

const options = { concurrency: 8, ttlMs: 5_000 };

orders.work(async ({ items, waitMs }, context) => {
  const { id, addedAtMs, step, snooze, tx } = context;
  const charge = await callService("charge", context);

  // The decision is a step, so that a late approval cannot ship an order that was refunded.
  const isApproved = await step("approval", async () => {
    if ((await aspen.get(`approvals/${id}`)) !== undefined) return true;
    return Date.now() < addedAtMs + waitMs ? snooze(new Date(addedAtMs + waitMs)) : false;
  });
  if (!isApproved) return { charge, refund: await callService("refund", context) };

  const children = await step("ship", () => shipments.addMany(items, (_, at) => ({ id: `${id}/${at}`, once: true })));
  const parcels = await Promise.all(children.map((child) => shipments.result(child.id)));
  tx.add("shipped-orders", 1); // commits with the end of the job, exactly once
  tx.delete(`approvals/${id}`);
  return { charge, parcels };
}, options);

shipments.work(async (item, context) => {
  const label = await callService("label", context);
  await callService("pickup", context);
  return `${item} ${label}`;
}, options);

/** Stands in for a payment provider or a carrier. A real one gets `key` as its idempotency key. */
async function callService(service: string, { id, step, signal }: JobContext): Promise<string> {
  const key = `${id}/${service}`;
  const receipt = await step(service, () => {
    console.log("calling", key);
    return delay(500, randomUUID().slice(0, 8), { signal });
  });
  console.log("stored", key, receipt);
  return receipt;
}
