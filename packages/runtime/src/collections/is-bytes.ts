/** Whether the value is a `Uint8Array` or a `Buffer`. Unlike `instanceof`, it also accepts those of another realm, as in Jest. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array";
}
