import { expect } from "vitest";
import * as native from "./portable.page.ts";

/** Calls an export of `portable.page.ts`. */
export type Call = (name: keyof typeof native, ...parameters: unknown[]) => Promise<unknown>;

type Written = Awaited<ReturnType<typeof native.writeDocument>>;

export const CLOCK_EVENTS = ["first", "soon", "second"];

const KEYS = ["plain", "zero\0inside", "\ufeffmark", "größe/木/🌲", "long".repeat(100)];

/** Checks the clock, signatures and documents in one of the environments in which `portable.page.ts` runs. */
export async function checkPortableCores(call: Call): Promise<void> {
  expect(await call("clockEvents")).toEqual(CLOCK_EVENTS);
  expect(await call("misjudgedSignatures")).toEqual([]);

  const written = [(await call("writeDocument", KEYS)) as Written, await native.writeDocument(KEYS)];
  for (const { rows, fingerprint } of written) {
    const expected = { fingerprint, values: KEYS };
    expect(await native.copyDocument(rows, KEYS)).toEqual(expected);
    expect(await call("copyDocument", rows, KEYS)).toEqual(expected);
  }
}
