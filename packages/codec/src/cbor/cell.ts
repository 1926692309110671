/**
 * One value of a row. Numbers are safe integers, and an absent value is `null`. There are no floats, maps or tags, so
 * that every value has exactly one encoding (RFC 8949, section 4.2, core deterministic encoding).
 */
export type Cell = number | string | boolean | null | Uint8Array | readonly Cell[];

/** A list of cells. The order of the cells is the schema, which the writer and the reader of the row both implement. */
export type Row = readonly Cell[];

const BRAND = Symbol.for("@aspenjs/codec/DecodeError");

/** The bytes are not a valid row of the expected schema. Thrown for input from files and peers, never for a bug. */
export class DecodeError extends Error {
  override readonly name = "DecodeError";

  static {
    Object.defineProperty(this.prototype, BRAND, { value: true });
  }

  /**
   * Makes `instanceof` true also for errors from another copy of this class, such as the one bundled in
   * `@aspenjs/raft`.
   */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // Only subclasses lack a brand of their own. If the class named itself here, esbuild would call it `_DecodeError`.
    if (!Object.hasOwn(this.prototype, BRAND)) return Function.prototype[Symbol.hasInstance].call(this, value);
    return typeof value === "object" && value !== null && BRAND in value;
  }
}
