/** Tells the data that the test may take apart from the objects that are valid only as a whole. */
const WHOLE = new WeakSet<object>();

/** Marks an object or array that the test replaces only as a whole, and does not overwrite, such as a clock. */
export function whole<Value extends object>(value: Value): Value {
  WHOLE.add(value);
  return value;
}

/** Whether the value is an array or a plain object whose parts the test may replace. */
export function hasParts(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null || WHOLE.has(value)) return false;
  return Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
}

export function isWhole(value: object): boolean {
  return WHOLE.has(value);
}
