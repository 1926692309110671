import { DecodeError } from "@aspenjs/codec";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { isUnknownRequest, mustDecodeRequest } from "./unknown-request.ts";

const invalid = (message: string, details = {}) => new AspenError("invalid_request", message, { details });

function responseToUnknownRequest(protocol: Parameters<typeof mustDecodeRequest>[0]): unknown {
  const decode = () => {
    throw new DecodeError("kind: out of range");
  };
  try {
    return mustDecodeRequest(protocol, decode, new Uint8Array());
  } catch (error) {
    return error;
  }
}

test("the response of every released node to a request that it cannot decode is recognized", () => {
  expect(isUnknownRequest(invalid("not a request of this protocol: kind: out of range"))).toBe(true);
  expect(isUnknownRequest(invalid("not a message of this protocol"))).toBe(true);
  expect(isUnknownRequest(invalid("not an admission message"))).toBe(true);
});

test("the reason decides if there is one, whatever the message says", () => {
  expect(isUnknownRequest(invalid("any text", { reason: "unknownRequest" }))).toBe(true);
  expect(isUnknownRequest(invalid("not a message of this protocol", { reason: "other" }))).toBe(false);
});

test("a validation error is no unknown request, even if it quotes the message of one", () => {
  expect(isUnknownRequest(invalid("a key must not be empty"))).toBe(false);
  expect(isUnknownRequest(invalid('the name "not a request of this protocol" is too long'))).toBe(false);
});

test("an error with another code, or of another class, is no unknown request", () => {
  expect(isUnknownRequest(new AspenError("unavailable", "not a message of this protocol"))).toBe(false);
  expect(isUnknownRequest(new Error("not a message of this protocol"))).toBe(false);
});

test.each([
  ["client", "not a request of this protocol: kind: out of range", { reason: "unknownRequest" }],
  ["cluster", "not a message of this protocol", {}],
  ["admission", "not an admission message", {}],
] as const)("a %s request that cannot be decoded gets its fixed response", (protocol, message, details) => {
  const error = responseToUnknownRequest(protocol) as AspenError;
  expect([error.code, error.message, error.details]).toEqual(["invalid_request", message, details]);
  expect(isUnknownRequest(error)).toBe(true);
});
