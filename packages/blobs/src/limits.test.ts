import { GROUP_BYTES, HASH_BYTES, PIECE_BYTES } from "./blake3/blake3.ts";
import { expect, test } from "vitest";
import { limits } from "./limits.ts";

test("the limits fit each other", () => {
  expect(limits.inlineBytesMax <= GROUP_BYTES, "content in the catalog has no outboard").toBe(true);
  expect(limits.blobBytesMax / GROUP_BYTES < 2 ** 32, "groups are counted with 32 bits").toBe(true);
  expect(limits.readBytesMax >= PIECE_BYTES, "a read takes at least one piece").toBe(true);
  expect(limits.childrenMax * HASH_BYTES <= limits.readBytesMax, "the largest hash sequence can be read").toBe(true);
  expect(limits.writeBytesMin <= limits.writingBytesMax, "a write begins before there is no room left").toBe(true);
  expect(
    limits.windowsPerProviderMax * limits.windowGroups * GROUP_BYTES + limits.writingBytesMax <= 1_048_576,
    "a killed process fetches at most 1 MiB again",
  ).toBe(true);
});
