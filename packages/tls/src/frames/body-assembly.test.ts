import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BodyAssembly, copyBytes } from "./body-assembly.ts";

test("a body has the bytes of its fragments, with any lengths (TS3)", async () => {
  const fragment = fc.oneof(fc.nat(40), fc.integer({ min: 4_000, max: 9_000 }), fc.constant(65_536));
  await fc.assert(
    fc.property(fc.array(fragment, { maxLength: 12 }), (fragments) => {
      const assembly = new BodyAssembly();
      const sent: Uint8Array[] = [];
      for (const byteLength of fragments) {
        const bytes = new Uint8Array(byteLength).fill(sent.length + 1);
        sent.push(copyBytes(bytes));
        assembly.add(bytes, copyBytes);
        // The memory of a fragment is used again.
        bytes.fill(0);
      }
      expect(assembly.byteLength).toBe(sent.reduce((sum, { byteLength }) => sum + byteLength, 0));
      expect(Buffer.compare(assembly.body(), Buffer.concat(sent))).toBe(0);
    }),
  );
});

test("long fragments are freed when they are joined, also after a short one", () => {
  const assembly = new BodyAssembly();
  const long = new Uint8Array(65_536);
  assembly.add(new Uint8Array(20), copyBytes);
  assembly.add(long, (own) => own);
  expect([assembly.body().byteLength, long.byteLength]).toEqual([65_556, 0]);
});
