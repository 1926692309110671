import { expect, test } from "vitest";
import { LargeRequests } from "./large-requests.ts";

test("CG1 CG2 large requests start in the order of their calls, and stay within the byte limit", async () => {
  const requests = new LargeRequests<string>(10);
  expect(requests.take("a", 6)).toBe(true);
  expect(requests.take("a", 6)).toBe(true);
  expect(requests.take("b", 6)).toBe(false);
  const started: string[] = [];
  for (const [call, bytes] of [
    ["b", 6],
    ["c", 4],
    ["d", 20],
  ] as const) {
    void requests.wait(call, bytes).then(() => started.push(call));
  }
  expect(requests.take("small", 1)).toBe(false);
  requests.release("a");
  await Promise.resolve();
  expect(started).toEqual(["b", "c"]);
  requests.release("b");
  await Promise.resolve();
  expect(started).toEqual(["b", "c"]);
  requests.release("c");
  await Promise.resolve();
  expect(started).toEqual(["b", "c", "d"]);
});

test("a call that ends while it waits leaves the queue", () => {
  const requests = new LargeRequests<string>(10);
  requests.take("a", 10);
  void requests.wait("b", 10);
  requests.release("b");
  requests.release("a");
  expect(requests.take("c", 10)).toBe(true);
});
