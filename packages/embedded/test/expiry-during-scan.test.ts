import { expect, onTestFinished, test } from "vitest";
import { openMemory } from "../src/open-memory.ts";

/** Scans at one revision. After the first page, `c` expires and is written again, `d` expires, and `e` is deleted early. */
async function scanned(fields: object, namespace?: string): Promise<string> {
  const aspen = await openMemory();
  onTestFinished(() => aspen.close());
  const view = namespace === undefined ? aspen : aspen.namespace(namespace);
  const lifetimes = { a: 1_000, b: Infinity, c: 1_000, d: 1_000, e: 9_000, f: 9_000 };
  for (const [key, ttlMs] of Object.entries(lifetimes)) await view.put(key, "1", { ttlMs });
  const request = { range: { kind: "prefix", prefix: "" }, pageEntries: 1, atOneRevision: true, ...fields } as const;
  let text = "";
  for await (const { key, value } of view.scanAll(request)) {
    text += key + new TextDecoder().decode(value);
    if (key !== "a") continue;
    await view.delete("e");
    await aspen.clock.advance(1_000);
    await view.put("c", "2");
  }
  return text;
}

test.each([undefined, "sessions"])(
  "AVS5 only a scan that allows it leaves out keys that expire, in %s",
  async (name) => {
    expect(await scanned({}, name)).toBe("a1b1c1d1e1f1");
    expect(await scanned({ keysOnly: true }, name)).toBe("abcdef");
    expect(await scanned({ mayOmitExpired: true }, name)).toBe("a1b1e1f1");
  },
);
