import type { Scope } from "./field-scope.ts";

export interface Definition<Item> {
  /** Checks every field before consensus: each replica applies what passes. @throws AspenError */
  readonly validate: (item: Item) => void;
  /** Which fields of the item are keys, ranges, values and leases. A ticket must cover all of them. */
  readonly scope: Scope<Item>;
  /** Whether the item may need more disk space. A node that is short of space accepts only items that do not. */
  readonly addsData: (item: Item) => boolean;
}
