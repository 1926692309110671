import type { Scope } from "./field-scope.ts";

export interface Definition<Item> {
  /** Checks every field before consensus: each replica applies what passes. @throws AspenError */
  readonly validate: (item: Item) => void;
  /** The keys, ranges, values and leases that it names. A ticket must reach all of them. */
  readonly scope: Scope<Item>;
  /** Whether it may need more space. A node that is short of space accepts only the others. */
  readonly addsData: (item: Item) => boolean;
}
