/**
 * The state that the primitives keep for one owner, such as a keyspace. Each piece of state is an instance of a class,
 * created at its first use. The owner has no field for each piece, because it would then import every primitive. That
 * would be an import cycle, and would put code that a page loads on demand into the page's first load.
 */
export class LazyState<Owner> {
  readonly #owner: Owner;
  readonly #parts = new Map<unknown, unknown>();

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  /** Returns the owner's one instance of this class. */
  get<Part>(Class: new (owner: Owner) => Part): Part {
    if (!this.#parts.has(Class)) this.#parts.set(Class, new Class(this.#owner));
    return this.#parts.get(Class) as Part;
  }
}
