/**
 * Returns a deep copy of a checked argument. A call that is sent later, or more than once, needs one, because the
 * application may reuse its buffers and objects as soon as the call has returned its promise. `structuredClone` would
 * reject the proxies of reactive frameworks, and copy the whole buffer behind a view.
 * @param buffers collects the copies of buffers, so that one that occurs several times is copied once
 */
export function copyOf<Value>(value: Value, buffers?: Map<Uint8Array, Uint8Array>): Value {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) {
    const bytes = buffers?.get(value) ?? new Uint8Array(value);
    buffers?.set(value, bytes);
    return bytes as Value;
  }
  if (Array.isArray(value)) return value.map((item: unknown) => copyOf(item, buffers)) as Value;
  // Every field that takes a date also takes its number.
  if ("getTime" in value) return Number(value) as Value;
  const copy = { ...value };
  for (const name in value) copy[name] = copyOf(value[name], buffers);
  return copy;
}
