/** Searches bytes for other bytes, in any common encoding and at any offset. */

const BYTE_BITS = 8;
const LOWER = "abcdefghijklmnopqrstuvwxyz";
const UPPER = LOWER.toUpperCase();
const DIGITS = "0123456789";

/** The characters of each encoding; each stands for a fixed number of bits. */
const ALPHABETS: Readonly<Record<string, string>> = {
  hex: `${DIGITS}abcdef`,
  "hex in capitals": `${DIGITS}ABCDEF`,
  base32: `${LOWER}234567`,
  "base32 in capitals": `${UPPER}234567`,
  base64: `${UPPER}${LOWER}${DIGITS}+/`,
  "base64 for addresses": `${UPPER}${LOWER}${DIGITS}-_`,
};

/** @returns the name of the first encoding in which one of `places` contains `wanted` */
export function encodingFound(wanted: Uint8Array, places: readonly Buffer[]): string | undefined {
  return encodingsOf(wanted).find(({ bytes }) => places.some((place) => place.includes(bytes)))?.name;
}

function encodingsOf(wanted: Uint8Array): readonly { readonly name: string; readonly bytes: Buffer }[] {
  const plain = Buffer.from(wanted);
  return [
    { name: "as it is", bytes: plain },
    { name: "UTF-16", bytes: Buffer.from(plain.toString("latin1"), "utf16le") },
    ...Object.entries(ALPHABETS).flatMap(([name, alphabet]) =>
      textsOf(plain, alphabet).map((text) => ({ name, bytes: Buffer.from(text, "latin1") })),
    ),
  ];
}

/**
 * Returns the texts that `wanted` can become inside a longer encoded text. There are several, because the number of
 * preceding bytes decides how its bits are split into characters.
 */
function textsOf(wanted: Buffer, alphabet: string): readonly string[] {
  const characterBits = Math.log2(alphabet.length);
  const texts = new Set<string>();
  for (let before = 0; before < characterBits; before += 1) {
    const bits = [...Buffer.concat([Buffer.alloc(before), wanted])].map((byte) => byte.toString(2).padStart(8, "0"));
    // The characters at both ends are left out if they also depend on the bits of neighbouring bytes.
    const first = Math.ceil((before * BYTE_BITS) / characterBits);
    const end = Math.floor(((before + wanted.length) * BYTE_BITS) / characterBits);
    const characters = bits.join("").match(new RegExp(`.{${characterBits}}`, "g")) ?? [];
    texts.add(
      characters
        .slice(first, end)
        .map((character) => alphabet[Number.parseInt(character, 2)])
        .join(""),
    );
  }
  return [...texts];
}
