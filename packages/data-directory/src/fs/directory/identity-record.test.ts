import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { formatIdentityRecord, parseIdentityRecord, type IdentityRecord } from "./identity-record.ts";

const RECORD: IdentityRecord = {
  version: 6,
  nodeId: "7",
  clusterId: "c1",
  storeId: "00",
  privateKey: "CAE=",
  founding: null,
  isLogExpected: false,
};

test("a record reads back as it was written", () => {
  expect(parseIdentityRecord("file", formatIdentityRecord(RECORD))).toEqual(RECORD);
});

test.each(["null", "7", '"text"', "true"])("a file with the JSON value %s is `corrupt`", (text) => {
  expect(() => parseIdentityRecord("file", text)).toThrow(expect.objectContaining({ code: "corrupt" }));
});

test("a flipped bit never gives another identity", async () => {
  const record = {
    version: 6,
    nodeId: "7",
    clusterId: "c1",
    storeId: "s1",
    privateKey: "a2V5",
    founding: null,
    isLogExpected: true,
  };
  const bytes = Buffer.from(formatIdentityRecord(record));
  for (let bit = 0; bit < bytes.byteLength * 8; bit += 1) {
    const flipped = bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    const outcome = Promise.resolve().then(() => parseIdentityRecord("identity.json", flipped.toString()));
    const found = await outcome.catch((error: unknown) => (error instanceof AspenError ? record : error));
    // The checksum leaves out the version. If that becomes 1, opening the log finds that it is not in LMDB.
    expect([record, { ...record, logStore: "lmdb" }]).toContainEqual(found);
  }
});
