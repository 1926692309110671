import { expect, test } from "vitest";
import { ticketPrefixesOf } from "./ticket-prefixes.ts";

test.each([
  ["an empty list", []],
  ["an empty prefix", [""]],
  ["an empty prefix after a valid one", ["a/", ""]],
  ["a prefix that ends in a digit", ["users/1"]],
  ["a prefix that ends in a letter, after a valid one", ["a/", "users/ada"]],
  ["a prefix that ends in a Chinese character", ["users/李"]],
  ["a prefix that ends in an Arabic digit", ["users/١"]],
  ["a prefix that ends in a combining accent", ["users/jose\u0301"]],
  ["a prefix that ends in a letter outside the basic plane", ["users/𠮷"]],
])("a new ticket cannot have %s", (_, keyPrefixes) => {
  expect(() => ticketPrefixesOf(keyPrefixes)).toThrow(expect.objectContaining({ code: "invalid_request" }));
});

test("a prefix may end in any separator, and only a ticket without the option covers all keys", () => {
  const keyPrefixes = ["users/1/", "users:1:", "room-", "a.", "a_", "李/"];
  expect(ticketPrefixesOf(keyPrefixes)).toEqual(keyPrefixes);
  expect(ticketPrefixesOf(undefined)).toEqual([]);
});
