import { describe, expect, it } from "vitest";
import {
  integerOf,
  isFromLeader,
  prefixRange,
  putRequest,
  transactionRequest,
  valuesOf,
  watchResponseOf,
} from "./messages.ts";
import { sizeOf, writeFields, type Field } from "./protobuf.ts";

function encode(fields: readonly Field[]): Buffer {
  const message = Buffer.alloc(sizeOf(fields));
  expect(writeFields(message, 0, fields)).toBe(message.length);
  return message;
}

function hex(text: string): Buffer {
  return Buffer.from(text.replaceAll(" ", ""), "hex");
}

describe("requests to etcd", () => {
  it.each<[string, readonly Field[], string]>([
    ["an integer", [[1, 150]], "08 9601"],
    ["the largest integer of one byte", [[1, 127]], "08 7f"],
    ["an integer beyond 32 bits", [[2, 2 ** 35]], "10 808080808001"],
    ["text beyond ASCII", [[2, "é"]], "12 02 c3a9"],
    ["a put with a lease", putRequest({ key: "a", value: hex("ff"), leaseId: 7 }), "0a 01 61 12 01 ff 18 07"],
    ["a transaction", transactionRequest([{ key: "a", value: hex("ff") }]), "12 08 12 06 0a 01 61 12 01 ff"],
    ["a prefix", prefixRange("k/"), "0a 02 6b2f 12 02 6b30"],
    ["a length of two bytes", [[1, [[1, new Uint8Array(126)]]]], `0a 8001 0a 7e ${"00".repeat(126)}`],
  ])("encodes %s", (_name, fields, expected) => {
    expect(encode(fields)).toEqual(hex(expected));
  });
});

describe("responses of etcd", () => {
  const header = "0a 0b 10 ffffffffffffffffff01";

  it("have the values of a range, and an empty one where the field is left out", () => {
    const response = hex(`${header} 12 09 0a0161 1005 2a027879 12 03 0a0162 20 02`);
    expect(valuesOf(response).map(String)).toEqual(["xy", ""]);
    expect(integerOf(response, 4)).toBe(2);
    expect(integerOf(response, 3)).toBe(0);
  });

  it("say whether the member leads", () => {
    expect(isFromLeader(hex(`${header} 20 ffffffffffffffffff01`))).toBe(true);
    expect(isFromLeader(hex(`${header} 20 05`))).toBe(false);
    expect(isFromLeader(hex(header))).toBe(false);
  });

  it("have the events and the state of a watch", () => {
    expect(watchResponseOf(hex(`${header} 10 03 5a 0a 12 08 0a0161 1809 2a0178`))).toEqual({
      watchId: 3,
      state: "running",
      events: [{ key: "a", revision: 9, value: Buffer.from("x") }],
    });
    expect(watchResponseOf(hex("10 03 18 01")).state).toBe("created");
    expect(watchResponseOf(hex("10 03 18 01 20 01")).state).toBe("canceled");
  });

  it("are refused if they are cut or have a field of fixed width", () => {
    expect(() => valuesOf(hex("12 09 0a0161"))).toThrow("ends within a field");
    expect(() => valuesOf(hex("0d 00000000"))).toThrow("wire type 5");
  });
});
