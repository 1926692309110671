/**
 * Lets one test run at two sizes. A unit or system test that imports this module runs with the small amounts in its own
 * tier, which must stay quick, and once more with the large ones in the long tier.
 */

/** The environment variable that `vitest.config.ts` sets for the long tier, and `pnpm verify --large` for its steps. */
export const LARGE_AMOUNTS_VARIABLE = "ASPEN_TEST_LARGE_AMOUNTS";

export function amount<Amount>(sizes: { readonly small: Amount; readonly large: Amount }): Amount {
  return process.env[LARGE_AMOUNTS_VARIABLE] === undefined ? sizes.small : sizes.large;
}
