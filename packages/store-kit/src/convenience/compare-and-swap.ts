import type { CallOptions, CompareAndSwapCommand, CompareResult, Expected, KeyValueEntry } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { sameBytes } from "../codecs/codec.ts";
import { decodeText } from "../codecs/text-codec.ts";
import { isSameBytes, type ValueCoder } from "../views/value-coder.ts";
import type { PutOptions } from "./short-forms.ts";
import { callOptionsOf, lifetimeOf } from "./call-options.ts";

/** Sets the key if it has the expected value, in whichever form that is stored. */
export async function compareAndSwap<Value>(
  coder: ValueCoder<Value>,
  key: string,
  expected: Value | undefined,
  value: Value,
  options: PutOptions | undefined,
): Promise<boolean> {
  const { store, codec } = coder;
  const call = callOptionsOf(options);
  // The bytes are copied, because a codec may reuse its buffer.
  const wanted = expected === undefined ? undefined : new Uint8Array(coder.encode(key, expected));
  const swap = { kind: "compareAndSwap", key, value: coder.encode(key, value), ...lifetimeOf(store, options) } as const;
  const hasOneForm = codec.decode === decodeText || codec.decode === sameBytes;
  if (wanted === undefined || hasOneForm) {
    const condition: Expected = wanted === undefined ? { kind: "absent" } : { kind: "value", value: wanted };
    return (await store.write({ ...swap, expected: condition }, call)).outcome === "ok";
  }
  const own = { ...swap, value: new Uint8Array(swap.value) };
  // Concurrent callers that expect the same value share one place in the queue, and the first of them wins.
  const sharedBy = `compareAndSwap ${own.leaseId} ${new TextDecoder().decode(wanted)}`;
  return coder.keyspace.run(
    { access: "write", keys: [key], leaseId: own.leaseId, sharedBy, options: call },
    (subOptions) => swapAnyForm(coder, own, wanted, subOptions),
  );
}

async function swapAnyForm<Value>(
  coder: ValueCoder<Value>,
  swap: Omit<CompareAndSwapCommand, "expected">,
  wanted: Uint8Array,
  options: CallOptions | undefined,
): Promise<boolean> {
  for (let expected: Expected = { kind: "value", value: wanted }; ;) {
    const result: CompareResult = await coder.store.write({ ...swap, expected }, options);
    if (result.outcome === "ok") return true;
    // Another application may have stored the same value as other bytes, such as JSON with spaces.
    if (result.actual === undefined || !(await encodesAs(coder, result.actual, wanted, options))) return false;
    expected = { kind: "modRevision", modRevision: result.actual.modRevision };
  }
}

async function encodesAs<Value>(
  coder: ValueCoder<Value>,
  entry: KeyValueEntry,
  wanted: Uint8Array,
  options: CallOptions | undefined,
): Promise<boolean> {
  try {
    const [typed] = await coder.entries([entry], options, { outcome: "not_applied" });
    return isSameBytes(typed && coder.encode(entry.key, typed.value), wanted);
  } catch (error) {
    // A value that the codec cannot read is not the expected one.
    if (AspenError.isCode(error, "unsupported")) return false;
    throw error;
  }
}
