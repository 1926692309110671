/** A date that passes through JSON is read as text. This file is never run: the `types` step checks it. */
import { json, withCodec, type AspenClient, type Codec, type TypedStore } from "@aspenjs/client/libp2p";
import { expectTypeOf } from "vitest";

interface Coupon {
  readonly validUntil: Date;
  readonly uses: number;
}
type Read = { readonly validUntil: string; readonly uses: number };

declare const aspen: AspenClient;
declare const coupon: Coupon;
declare const revived: Codec<Coupon>;

export async function views(): Promise<void> {
  for (const view of [aspen.json<Coupon>(), aspen.text().json<Coupon>(), withCodec(aspen.store, json<Coupon>())]) {
    await view.put("a", coupon);
    await view.namespace("b").putMulti([{ key: "a", value: coupon }]);
    expectTypeOf(await view.get("a")).toEqualTypeOf<Read | undefined>();
    expectTypeOf(await view.update("a", (old) => ({ ...(old ?? coupon), uses: 1 }))).toEqualTypeOf<Read>();
    expectTypeOf((await view.mirror()).get("a")).toEqualTypeOf<Read | undefined>();
    // @ts-expect-error a number is neither a date nor its text
    await view.put("a", { ...coupon, validUntil: 1 });
  }
  expectTypeOf(await aspen.withCodec(revived).get("a")).toEqualTypeOf<Coupon | undefined>();
  expectTypeOf(aspen.json<Read>()).toExtend<TypedStore<Read>>();
}

export async function transactions(): Promise<void> {
  await aspen.transact(async (tx) => {
    tx.json<Coupon>().put("a", coupon);
    expectTypeOf(await tx.json<Coupon>().get("a")).toEqualTypeOf<Read | undefined>();
  });
}

export async function topics(): Promise<void> {
  for (const topic of [aspen.topic<Coupon>("a"), aspen.topic("a", { codec: json<Coupon>() })]) {
    await topic.publish(coupon);
    for await (const message of topic.subscribe()) expectTypeOf(message).toEqualTypeOf<Read>();
  }
  for await (const message of aspen.topic<Coupon>("a", { codec: revived }).subscribe()) {
    expectTypeOf(message).toEqualTypeOf<Coupon>();
  }
}

export async function electionsAndServices(): Promise<void> {
  await aspen.election<Coupon>("a").campaign(coupon);
  expectTypeOf((await aspen.election<Coupon>("a").leader())?.value).toEqualTypeOf<Read | undefined>();
  await (await aspen.service<Coupon>("a").register("one", coupon)).update(coupon);
  expectTypeOf((await aspen.service<Coupon>("a").instances()).get("one")).toEqualTypeOf<Read | undefined>();
}
