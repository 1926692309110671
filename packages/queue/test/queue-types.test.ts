import { json } from "@aspenjs/store-kit";
import { expect, expectTypeOf, test } from "vitest";
import { createQueues, type Queue } from "../src/index.ts";
import { setUp } from "./queue-world.ts";
import { KEEP } from "./sleep-world.ts";

interface Coupon {
  validUntil: Date;
}

test("a job and its result are typed as they come back from JSON", async () => {
  const { world, client } = setUp();
  const coupons = createQueues(client.store).queue<Coupon, Date>("coupons", KEEP);
  const coupon: Coupon = { validUntil: new Date(0) };
  const [added] = await world.settle(coupons.addMany([coupon], ({ validUntil }) => ({ runAt: validUntil })));
  const id = added?.id ?? "";
  coupons.work(({ validUntil }) => {
    expectTypeOf(validUntil).toEqualTypeOf<string>();
    return new Date(validUntil);
  });
  const result = await world.settle(coupons.result(id));
  const info = await world.settle(coupons.get(id));
  expectTypeOf(result).toEqualTypeOf<string>();
  expectTypeOf(info?.result).toEqualTypeOf<string | undefined>();
  expectTypeOf(coupons).toExtend<Queue>();
  expect([result, info?.job?.validUntil]).toEqual(Array(2).fill("1970-01-01T00:00:00.000Z"));
});

test("a job with a codec is typed as the codec returns it", async () => {
  const { world, client } = setUp();
  const { encode, decode } = json<number>();
  const codec = {
    encode: (date: Date) => encode(date.getTime()),
    decode: (bytes: Uint8Array) => new Date(decode(bytes)),
  };
  const dates = createQueues(client.store).queue("dates", { codec });
  const { id } = await world.settle(dates.add(new Date(5)));
  const info = await world.settle(dates.get(id));
  expectTypeOf(info?.job).toEqualTypeOf<Date | undefined>();
  expect(info?.job).toEqual(new Date(5));
});
