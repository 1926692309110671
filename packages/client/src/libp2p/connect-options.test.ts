import { expect, test } from "vitest";
import { readOptions } from "./connect-arguments.ts";

test.each([
  [{ timeout: 500 }, "options.timeout"],
  [{ ticket: "another" }, "options.ticket"],
  [{ endpoint: "127.0.0.1:1", nearest: "127.0.0.1:2" }, "options.nearest has no effect"],
])("%j is refused beside a ticket, because it would be ignored", (options, message) => {
  expect(() => readOptions(["ticket", options])).toThrow(message);
});

test("nearest may repeat the endpoint, and an unknown option may be undefined", () => {
  const options = { endpoint: "127.0.0.1:1", nearest: "127.0.0.1:1", timeout: undefined };
  expect(readOptions(["ticket", options])).toMatchObject({ ticket: "ticket", endpoint: "/ip4/127.0.0.1/tcp/1" });
});
