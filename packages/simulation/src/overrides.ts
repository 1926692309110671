/**
 * A setting that several faults may override at the same time. The latest override counts. When it ends, the latest of
 * the others does, and finally the default.
 */
export class Overrides<Value> {
  readonly #default: Value;
  #overrides: readonly { readonly value: Value }[] = [];
  /** The effective value. It is cached because it is read for every write on the network, and changes rarely. */
  #current: Value;

  constructor(defaultValue: Value) {
    this.#default = defaultValue;
    this.#current = defaultValue;
  }

  get current(): Value {
    return this.#current;
  }

  get isEmpty(): boolean {
    return this.#overrides.length === 0;
  }

  /** Adds an override. Returns a function that ends it, and that has no effect when it is called again. */
  add(value: Value): () => void {
    const override = { value };
    this.#replace([...this.#overrides, override]);
    return () => this.#replace(this.#overrides.filter((other) => other !== override));
  }

  clear(): void {
    this.#replace([]);
  }

  #replace(overrides: readonly { readonly value: Value }[]): void {
    this.#overrides = overrides;
    const latest = overrides.at(-1);
    this.#current = latest === undefined ? this.#default : latest.value;
  }
}
