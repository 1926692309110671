import { openMemory } from "@aspenjs/embedded";
import { createStorage } from "unstorage";
import { expect, test } from "vitest";
import { aspenDriver } from "../src/unstorage/index.ts";

const LONG = "x".repeat(2_000);

test.each([1, 2_000])("keys are listed and cleared by a base of %i characters", async (length) => {
  await using aspen = await openMemory();
  const [driver, base] = [aspenDriver(aspen), LONG.slice(0, length)];
  const storage = createStorage({ driver });
  const items = [`${base}:1`, `${base}:${LONG}`, `${base}y:1`].map((key, at) => ({ key, value: { at } }));
  await storage.setItems(items);
  expect(await storage.getItems(items.map(({ key }) => key))).toEqual(items);
  expect(new Set(await storage.getKeys(base))).toEqual(new Set([items[0].key, items[1].key]));
  await driver.clear(`${base}:`);
  expect(await storage.getKeys()).toEqual([items[2].key]);
});

test("raw items keep their bytes, and another process sees them come and expire", async () => {
  await using aspen = await openMemory();
  const [storage, other] = [aspen, await aspen.connect()].map((client) =>
    createStorage({ driver: aspenDriver(client, { ttl: 60 }) }),
  );
  const events = [];
  await other.watch((event, key) => events.push(`${event} ${key.length}`));
  await storage.setItemRaw(LONG, new Uint16Array([0x0a0a, 0xffff]), { ttl: 1.5 });
  await storage.setItem("a", "");
  expect(await other.getItemRaw(LONG)).toEqual(Buffer.of(10, 10, 255, 255));
  await expect(storage.setItemRaw("a", {})).rejects.toThrow("use setItem");
  await aspen.clock.advance(60_000);
  await expect.poll(() => events).toEqual(["update 2000", "update 1", "remove 2000", "remove 1"]);
  await other.dispose();
});
