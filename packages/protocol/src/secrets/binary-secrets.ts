/**
 * Whether these bytes of the option `secret` are used as they are, although they can be decoded. That holds for UTF-16,
 * and for text with a control character or U+FFFD. Trimming or parsing such a text would give another secret, and the
 * node would no longer fit its cluster and its tickets.
 */
export function isBinarySecret(bytes: Uint8Array, text: string): boolean {
  const isUtf16 = bytes[0] === 0xff || bytes[0] === 0xfe;
  return isUtf16 || /[^\P{Cc}\t\r\n]|\uFFFD/u.test(text);
}
