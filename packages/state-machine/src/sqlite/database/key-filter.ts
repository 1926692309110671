/**
 * A Bloom filter of the keys of one block. It proves most absent keys absent, which spares a write of a new key the
 * reading of the whole block. A deleted key stays in it until the filter is built again.
 */
const FILTER_BYTES = 64;
/**
 * A key sets three bits of the filter. Each bit is chosen by 9 bits of the key's hash, found at one of these shifts.
 */
const SHIFTS = [23, 14, 5] as const;
/** A filter with a larger share of set bits is rebuilt. The keys of a full block alone set about 43 % of the bits. */
const SET_SHARE_MAX = 0.55;

export function emptyFilter(): Uint8Array {
  return new Uint8Array(FILTER_BYTES);
}

export function addToFilter(filter: Uint8Array, hash: number): void {
  for (const shift of SHIFTS) {
    const index = (hash >>> (shift + 3)) % FILTER_BYTES;
    const mask = 1 << ((hash >>> shift) & 7);
    filter[index] = (filter[index] as number) | mask;
  }
}

export function mayContain(filter: Uint8Array, hash: number): boolean {
  return SHIFTS.every(
    (shift) => ((filter[(hash >>> (shift + 3)) % FILTER_BYTES] as number) >> ((hash >>> shift) & 7)) & 1,
  );
}

export function unionOf(left: Uint8Array, right: Uint8Array): Uint8Array {
  return left.map((byte, index) => byte | (right[index] as number));
}

/** Whether deleted keys have left so many bits that the filter proves little. */
export function isCrowded(filter: Uint8Array): boolean {
  let setCount = 0;
  for (const byte of filter) for (let rest = byte; rest !== 0; rest &= rest - 1) setCount += 1;
  return setCount > SET_SHARE_MAX * 8 * FILTER_BYTES;
}
