import { aspen, DAY_MS, orders } from "./queues.ts";

const [command, id, ...items] = process.argv.slice(2);
if (command === "place" && id !== undefined) {
  console.log(await orders.add({ items, waitMs: DAY_MS }, { id, once: true }));
} else if (command === "approve" && id !== undefined) {
  await aspen.put(`approvals/${id}`, "yes");
  await orders.wake(id);
  console.log(await orders.result(id));
} else {
  console.error("usage: shop.ts place ID ITEM... | approve ID");
  process.exitCode = 2;
}
await aspen.close();
