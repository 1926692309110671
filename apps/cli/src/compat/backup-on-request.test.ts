import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { explainOldLeader } from "./backup-on-request.ts";

test("a leader that does not know the request is reported as too old", () => {
  const unknown = new AspenError("invalid_request", "not a request of this protocol: kind: out of range");
  expect(() => explainOldLeader(unknown)).toThrow(expect.objectContaining({ code: "unsupported", cause: unknown }));
});

test("a validation error of the leader is passed on unchanged", () => {
  const invalid = new AspenError("invalid_request", "a wrong argument");
  expect(() => explainOldLeader(invalid)).toThrow(invalid);
});
