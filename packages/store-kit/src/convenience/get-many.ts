import { limits, type CallOptions, type ReadOptions } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { valuesOnly } from "../pipeline/call.ts";
import type { ValueCoder } from "../views/value-coder.ts";
import type { GetOptions } from "./short-forms.ts";
import { callOptionsOf, readOptionsOf } from "./call-options.ts";

/** Reads the keys in as many requests as their number and sizes need. */
export function getMany<Value>(
  coder: ValueCoder<Value>,
  keys: readonly string[],
  options: GetOptions | undefined,
): Promise<(Value | undefined)[]> {
  const read = readOptionsOf(options ?? {});
  const call = valuesOnly(callOptionsOf(options));
  const isOneRequest = keys.length * limits.valueBytesMax < limits.scanPageBytesMax;
  if (isOneRequest) return getInChunks(coder, keys, read, call);
  return coder.keyspace.run({ access: "readValues", keys, ...read, options: call }, (subOptions) =>
    getInChunks(coder, keys, read, subOptions),
  );
}

async function getInChunks<Value>(
  coder: ValueCoder<Value>,
  keys: readonly string[],
  read: ReadOptions,
  call: CallOptions | undefined,
): Promise<(Value | undefined)[]> {
  const values: (Value | undefined)[] = [];
  for (let count: number = limits.batchItemsMax; values.length < keys.length;) {
    const chunk = keys.slice(values.length, values.length + count);
    try {
      const { entries } = await coder.store.getMulti({ keys: chunk, ...read }, call);
      for (const entry of await coder.entries(entries, call)) values.push(entry?.value);
      // The batch grows again after each success, so that a few large values do not slow down all the keys after them.
      count = Math.min(limits.batchItemsMax, Math.ceil(count * 1.2));
    } catch (error) {
      const isTooMuch = AspenError.isCode(error, "batch_too_large") || AspenError.isCode(error, "value_too_large");
      if (!isTooMuch || chunk.length === 1) throw error;
      count = Math.ceil(chunk.length / 2);
    }
  }
  return values;
}
