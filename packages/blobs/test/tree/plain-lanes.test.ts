// The first hash of a process chooses the engine, so this test needs a process of its own.
import { hash } from "blake3-jit";
import { expect, test, vi } from "vitest";
import { compareHashes, edgeLengths } from "./hashes.ts";

test("W1: hashes are the same where WebAssembly may not be compiled", () => {
  // The other implementations compile their code first.
  for (const byteLength of [1, 100_000]) hash(new Uint8Array(byteLength));
  const refuse = vi.fn<() => never>(function () {
    throw new Error("Refused to compile or instantiate WebAssembly module");
  });
  vi.stubGlobal("WebAssembly", Object.create(WebAssembly, { Module: { value: refuse } }));
  compareHashes([...edgeLengths(150, 200_000), 1_200_000]);
  expect(refuse).toHaveBeenCalledOnce();
});
