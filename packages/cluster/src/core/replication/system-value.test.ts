import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { SystemValue } from "./system-value.ts";

const text = {
  decode: (bytes: Uint8Array) => Buffer.from(bytes).toString(),
  encode: (value: string) => Buffer.from(value),
};

/** Two nodes that have applied the same log, and the value that each of them has read. */
function twoNodes() {
  const { state } = new LoneConsensus(createVirtualClock());
  const create = () => {
    const seen: (string | undefined)[] = [];
    const value: SystemValue<string> = new SystemValue(state, {
      key: "\u0000test",
      ...text,
      onChange: () => seen.push(value.value),
    });
    return { value, seen };
  };
  return [create(), create()] as const;
}

test("a value is read when it has changed, and only then", async () => {
  const [writer, reader] = twoNodes();
  reader.value.refresh();
  expect(await writer.value.replace("a")).toBe(true);
  for (let reads = 0; reads < 2; reads += 1) reader.value.refresh();
  expect(reader.seen).toEqual(["a"]);
});

test("a writer that has not read the latest value replaces nothing, and knows it afterwards", async () => {
  const [first, second] = twoNodes();
  await first.value.replace("a");
  expect(await second.value.replace("b")).toBe(false);
  expect(second.value.value).toBe("a");
  expect(await second.value.replace("b")).toBe(true);
});

test("updates at the same time lose nothing of each other", async () => {
  const [first, second] = twoNodes();
  const append = ({ value }: typeof first) => value.update(() => `${value.value ?? ""}x`);
  await Promise.all([append(first), append(second), append(first), append(second)]);
  first.value.refresh();
  expect(first.value.value).toBe("xxxx");
  expect(await first.value.update(() => undefined)).toBe(false);
});
