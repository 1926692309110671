import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { AddressProber } from "./address-prober.ts";

test("a member has one request at a time, and other members do not wait for it", async () => {
  const response = Promise.withResolvers<string>();
  const prober = new AddressProber({ probe: () => response.promise });
  const first = prober.probe("peer-1", ["/a", "/b"]);
  await expect(prober.probe("peer-1", ["/a"])).rejects.toMatchObject({ code: "resource_exhausted" });
  const other = prober.probe("peer-2", ["/a"]);
  response.resolve("peer-1");
  expect([await first, await other]).toEqual([["answering", "answering"], ["unknown"]]);
  expect(await prober.probe("peer-1", ["/a"])).toEqual(["answering"]);
});

test("an address that does not respond in time is silent", async () => {
  const prober = new AddressProber({ probe: () => Promise.reject(new AspenError("timeout", "the deadline passed")) });
  expect(await prober.probe("peer-1", ["/a"])).toEqual(["silent"]);
});
