/** How a package's table describes its public calls. The README has an example. */
import type { IgnorableKind } from "./ignored-input.ts";
import type { Kind } from "./wrong-values.ts";

export { whole } from "./parts.ts";

export interface Call<World> {
  /** Returns valid arguments. They are new each time, because the test overwrites their bytes. */
  args(world: World): readonly unknown[] | Promise<readonly unknown[]>;
  /**
   * Makes the call, and returns its result directly, so that the test sees whether it throws or rejects. The arguments have
   * the type `never`, which the compiler accepts for any parameter.
   */
  run(world: World, ...args: never[]): unknown;
  /** For a path such as `1.limit` or `0.*.data`, the further kinds of value that are valid there. */
  readonly accepts?: Readonly<Record<string, readonly (Kind | IgnorableKind)[] | "anything">>;
  /** Further lists of arguments that the call must refuse. */
  refused?(world: World): readonly (readonly unknown[])[];
  /** Closes what the valid call has opened. */
  dispose?(result: never): unknown;
}

/** Calls that need the same surroundings, such as an open store. */
export interface Subject<World = unknown> {
  /** `directory` is new and empty. */
  setUp(scratch: { readonly directory: string }): World | Promise<World>;
  tearDown?(world: World): unknown;
  /** Reads all data that a call could have changed. After the valid call, `result` is that call's result. */
  stored?(world: World, result?: never): unknown;
  /** Objects that the package has returned, by the name that the rows use for them. */
  objects?(world: World): Readonly<Record<string, object>>;
  /** By the name of the export, or by `Class.method`. Text after a space tells several rows of one function apart. */
  readonly calls: Readonly<Record<string, Call<World>>>;
}

export interface Table {
  readonly subjects: Readonly<Record<string, Subject>>;
  /** The public functions without a row, each with the reason. */
  readonly unchecked?: Readonly<Record<string, string>>;
}

/** Lets the compiler infer the type of the world from `setUp`. */
export function subject<World>(description: Subject<World>): Subject<World> {
  return description;
}
