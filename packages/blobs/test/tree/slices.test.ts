import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Blake3, GROUP_BYTES } from "../../src/blake3/blake3.ts";
import { BlobHasher } from "../../src/tree/blob-hasher.ts";
import { groupCountOf } from "../../src/tree/geometry.ts";
import { GroupRanges } from "../../src/tree/group-ranges.ts";
import { memoryContent } from "../../src/tree/memory-content.ts";
import { readSlice } from "../../src/tree/slice-encoder.ts";
import { SliceVerifier } from "../../src/tree/slice-verifier.ts";
import { sampleContent } from "./content.ts";

const blake3 = new Blake3();
const bytes = sampleContent(40 * GROUP_BYTES);

const selections = fc
  .record({
    byteLength: fc.oneof(
      fc.nat(bytes.byteLength),
      fc.nat(40).map((count) => count * GROUP_BYTES),
    ),
    spans: fc.array(fc.tuple(fc.nat(40), fc.integer({ min: 1, max: 9 })), { minLength: 1, maxLength: 4 }),
  })
  .map(({ byteLength, spans }) => {
    const count = groupCountOf(byteLength);
    const selected = GroupRanges.of(
      ...spans.map(([first, width]) => {
        const start = first % count;
        return { start, end: Math.min(count, start + width) };
      }),
    );
    return { byteLength, selected };
  });

async function sliceOf(byteLength: number, selected: GroupRanges) {
  const hasher = new BlobHasher(blake3);
  hasher.update(bytes.subarray(0, byteLength));
  const { hash, outboard } = hasher.finish();
  const frames: Uint8Array[] = [];
  for await (const frame of readSlice(memoryContent(bytes.subarray(0, byteLength), outboard), selected, {
    frameGroups: 4,
    readGroups: 7,
  })) {
    frames.push(frame);
  }
  return { hash, frames };
}

test("W2: a slice of any groups proves exactly these groups", async () => {
  await fc.assert(
    fc.property(selections, async ({ byteLength, selected }) => {
      const { hash, frames } = await sliceOf(byteLength, selected);
      const verifier = new SliceVerifier(blake3, hash, byteLength, selected);
      const proved = new GroupRanges();
      for (const frame of frames) {
        const verified = verifier.accept(frame);
        expect(verified?.wrongGroups).toEqual([]);
        for (const { group, bytes: found } of verified?.groups ?? []) {
          expect(Buffer.compare(found, bytes.subarray(group * GROUP_BYTES, group * GROUP_BYTES + found.length))).toBe(
            0,
          );
          proved.add({ start: group, end: group + 1 });
        }
      }
      expect(verifier.isComplete).toBe(true);
      expect([...proved]).toEqual([...selected]);
    }),
  );
});

test("W2: a changed bit costs the groups below it and is never accepted", async () => {
  await fc.assert(
    fc.property(selections, fc.nat(), fc.nat(7), async ({ byteLength, selected }, position, bit) => {
      const { hash, frames } = await sliceOf(byteLength, selected);
      const slice = Buffer.concat(frames);
      fc.pre(slice.byteLength > 0);
      slice[position % slice.byteLength] = (slice[position % slice.byteLength] ?? 0) ^ (1 << bit);
      const verified = new SliceVerifier(blake3, hash, byteLength, selected).accept(slice);
      expect(verified?.wrongGroups.length).toBeGreaterThan(0);
      for (const { group, bytes: found } of verified?.groups ?? []) {
        expect(Buffer.compare(found, bytes.subarray(group * GROUP_BYTES, group * GROUP_BYTES + found.length))).toBe(0);
      }
    }),
  );
});

test("W3: the last group proves the size", async () => {
  const byteLength = 5 * GROUP_BYTES + 100;
  const last = GroupRanges.of({ start: 5, end: 6 });
  const { hash, frames } = await sliceOf(byteLength, last);
  for (const claimed of [byteLength - 1, byteLength + 1, 6 * GROUP_BYTES, 5 * GROUP_BYTES, 3 * GROUP_BYTES, 100]) {
    const selected = GroupRanges.of({ start: groupCountOf(claimed) - 1, end: groupCountOf(claimed) });
    const verified = new SliceVerifier(blake3, hash, claimed, selected).accept(Buffer.concat(frames));
    expect(verified?.groups ?? []).toEqual([]);
  }
  const right = new SliceVerifier(blake3, hash, byteLength, last).accept(Buffer.concat(frames));
  expect(right?.groups.length).toBe(1);
});
