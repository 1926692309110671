/** The entries that the browser benchmark stores in both Aspen and Yjs. The page and the command share this file. */
export const NAME = "bench";
const VALUE_BYTES = 100;

export const keyOf = (number: number): string => `items/${String(number).padStart(7, "0")}`;

/** Text that differs for each entry, since browsers compress what they store. */
export function valueOf(number: number): string {
  let text = "";
  for (let state = number + 1; text.length < VALUE_BYTES;) {
    state = (state * 48_271) % 2_147_483_647;
    text += state.toString(36);
  }
  return text.slice(0, VALUE_BYTES);
}
