import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import { createQueues } from "./queues.ts";

test("createQueues shares jobs with a client, and returns them when it closes", async () => {
  const world = new World();
  const queues = createQueues(world.client().store);
  const [own, ofClient] = [queues.queue("q"), world.client().co.queue("q")];
  await world.settle(queues.transact((tx) => tx.enqueue(own, "job", { id: "a" })));
  own.work(() => new Promise(() => undefined));
  await world.advance(10);
  expect(await ofClient.get("a")).toMatchObject({ state: "active", job: "job" });
  await world.settle(queues.close());
  expect(await ofClient.get("a")).toMatchObject({ state: "waiting", attempts: 0 });
});
