import { encodeKeyOrigin } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { documentOfOrigin } from "./document-of-origin.ts";

test("an origin in the format of a newer release stops the transfer with a reason, and not the node", () => {
  const documentId = "ab".repeat(32);
  const value = encodeKeyOrigin(documentId);
  expect(documentOfOrigin({ value })).toBe(documentId);
  expect(() => documentOfOrigin({ value: value.subarray(1) })).toThrow(
    expect.objectContaining({ code: "unsupported", message: expect.stringContaining("Upgrade") }),
  );
});
