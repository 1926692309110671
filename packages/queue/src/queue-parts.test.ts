import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";

const FORM = '{ name: "welcome", data }, options)';

test.each([[{ to: "ada" }], [{ id: 7 }], ["ada"], [null], [{ to: "ada" }, { delay: 5 }], [undefined, { delay: 5 }]])(
  "add with a BullMQ-style name before the data %j is rejected with an example of the right form",
  async (...rest) => {
    const world = new World();
    const { co } = world.client();
    const queue = co.queue("mail");
    const refusal = { code: "invalid_request", message: expect.stringContaining(FORM) };
    await expect(queue.add("welcome", ...rest)).rejects.toMatchObject(refusal);
    await expect(co.transact((tx) => tx.enqueue(queue, "welcome", ...rest))).rejects.toMatchObject(refusal);
    expect(await world.settle(queue.count("waiting"))).toBe(0);
  },
);

test("a string is accepted as a job, and other errors do not mention job names", async () => {
  const world = new World();
  const { co } = world.client();
  const queue = co.queue("mail");
  expect(await world.settle(queue.add("welcome", { id: "7" }))).toEqual({ id: "7", isAdded: true });
  const refusal = { code: "invalid_request", message: expect.not.stringContaining(FORM) };
  await expect(queue.add({}, { delay: 5 })).rejects.toMatchObject(refusal);
  await expect(queue.add({}, {}, {})).rejects.toMatchObject(refusal);
  await expect(co.transact((tx) => tx.add("visits", 1, {}))).rejects.toMatchObject(refusal);
});
