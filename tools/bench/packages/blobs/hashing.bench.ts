/**
 * Speed of one thread on pieces of 1 MiB, compared with other implementations. It counts CPU time, so that other work
 * on the machine does not distort it:
 *   node --conditions=@aspenjs/source tools/bench/packages/blobs/hashing.bench.ts
 */
import { blake3 as noble } from "@noble/hashes/blake3.js";
import { hash as jit } from "blake3-jit";
import { createBLAKE3 } from "hash-wasm";
import { Blake3, PIECE_BYTES } from "../../../../packages/blobs/src/blake3/blake3.ts";

const MILLISECONDS_PER_CASE = 1_000;
const piece = Uint8Array.from({ length: PIECE_BYTES }, (_, index) => index % 251);
const own = new Blake3();
const wasm = await createBLAKE3();

function measure(name: string, run: () => unknown): void {
  const warmUntilMs = performance.now() + MILLISECONDS_PER_CASE / 4;
  while (performance.now() < warmUntilMs) run();
  const start = process.cpuUsage();
  const untilMs = performance.now() + MILLISECONDS_PER_CASE;
  let count = 0;
  while (performance.now() < untilMs) {
    run();
    count += 1;
  }
  const seconds = process.cpuUsage(start).user / 1_000_000;
  console.log(`${name.padEnd(34)} ${((count * PIECE_BYTES) / 1_048_576 / seconds).toFixed(0).padStart(6)} MiB/s`);
}

measure("four lanes, chaining values", () => own.groupValues(piece, 0));
measure("blake3-jit, whole hash", () => jit(piece));
measure("hash-wasm, whole hash", () => wasm.init().update(piece).digest("binary"));
measure("@noble/hashes (JavaScript), whole", () => noble(piece));
