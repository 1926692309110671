/** When journal entries and waits reach the store, and what a handler may do until then (QW3). */
import { expect, test } from "vitest";
import { sleep as delay } from "./queue-world.ts";
import { withJob } from "./sleep-world.ts";

const fail = () => Promise.reject(new Error("no"));
const keysOf = (step) => (step?.kind === "transaction" ? step.success.flatMap(keysOf) : [step?.key ?? ""]);

/** Holds up the client's writes to one folder of the journal. @returns a function that lets them take effect */
function holdWrites(client, folder) {
  const { promise, resolve } = Promise.withResolvers();
  client.intercept = ({ command }, apply) =>
    keysOf(command).some((key) => key.includes(`/${folder}/`)) ? promise.then(apply) : apply();
  return resolve;
}

test.for([
  ["a sleep", "steps", ({ sleep }) => sleep("winner", 10)],
  ["a step", "steps", ({ step }) => step("winner", () => 1)],
  ["a failure", "notes", ({ step }) => step("winner", fail)],
  ["a result", "notes", (_, children) => children.result("child")],
])("%s that wins a race is stored before the handler receives it", async ([, folder, win]) => {
  const { world, client, work, events } = await withJob();
  const children = client.co.queue("children", { keep: { completed: { count: 1 } } });
  await world.settle(children.add("job", { id: "child" }));
  children.work(() => 1);
  const release = holdWrites(client, folder);
  work(async (context) => {
    const loser = context.step("loser", () => delay(world, 5_000));
    await Promise.race([loser, win(context, children)]).catch(() => undefined);
    events.push("learned");
  });
  await world.advance(1_000);
  expect(events).toEqual([]);
  release();
  await world.advance(1);
  expect(events).toEqual(["learned"]);
});

test("a failure outside of a race is delivered at once, and stored before the next step starts", async () => {
  const { world, client, work, events } = await withJob();
  const release = holdWrites(client, "notes");
  work(async ({ step }) => {
    await step("first", fail).catch(() => events.push("learned"));
    await step("next", () => events.push("next"));
  });
  await world.advance(1_000);
  expect(events).toEqual(["learned"]);
  release();
  await world.advance(1);
  expect(events).toEqual(["learned", "next"]);
});

test("a job lists its stored sleeps by their deadlines", async () => {
  const { world, queue, work } = await withJob();
  work(({ sleep }) => Promise.all([sleep("a", 300_000), sleep("b", 100_000), sleep("c", 200_000)]));
  await world.advance(1);
  expect((await queue.get("a")).sleeps.map(({ name }) => name)).toEqual(["b", "c", "a"]);
});
