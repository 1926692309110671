import { expect, test } from "vitest";
import { nodeLimits } from "../limits.ts";
import { assertNodeRecord } from "./node-record.ts";

const record = { nodeId: 1, peerId: "p", addresses: ["/a"] };
const refused = expect.objectContaining({ code: "invalid_request" });

test("a record with the longest peer id and address is valid", () => {
  const peerId = "é".repeat(nodeLimits.peerIdBytesMax / 2);
  expect(() =>
    assertNodeRecord({ ...record, peerId, addresses: ["a".repeat(nodeLimits.addressBytesMax)] }),
  ).not.toThrow();
});

test.each([
  ["no peer id", { peerId: "" }],
  ["a peer id that is too long", { peerId: "p".repeat(nodeLimits.peerIdBytesMax + 1) }],
  ["a malformed peer id", { peerId: "\ud800" }],
  ["node 0", { nodeId: 0 }],
  ["an empty address", { addresses: [""] }],
  ["an address that is too long", { addresses: ["a".repeat(nodeLimits.addressBytesMax + 1)] }],
  ["too many addresses", { addresses: Array.from({ length: nodeLimits.nodeAddressesMax + 1 }, () => "/a") }],
])("a record with %s is refused", (_name, change) => {
  expect(() => assertNodeRecord({ ...record, ...change })).toThrow(refused);
});
