import { AspenError } from "@aspenjs/runtime";
import { assertUserKey } from "../entries/key.ts";

/** The position at which a truncated scan continues: after `after`, in the scan's direction. */
export interface Continuation {
  readonly after: string;
  readonly reverse: boolean;
}

/** The first byte of every continuation. Another layout takes another version. */
const VERSION = 1;
const FORWARD = 0;
const REVERSE = 1;

const textEncoder = new TextEncoder();
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Encodes version, direction and key as lower-case hex, so that applications do not mistake the continuation for a key.
 */
export function encodeContinuation({ after, reverse }: Continuation): string {
  const bytes = [VERSION, reverse ? REVERSE : FORWARD, ...textEncoder.encode(after)];
  return bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** @throws AspenError `invalid_request` */
export function decodeContinuation(text: string): Continuation {
  if (!/^([0-9a-f]{2}){3,}$/.test(text)) throw malformed();
  const bytes = Uint8Array.from({ length: text.length / 2 }, (_, position) =>
    Number.parseInt(text.slice(position * 2, position * 2 + 2), 16),
  );
  const direction = bytes[1];
  if (bytes[0] !== VERSION || (direction !== FORWARD && direction !== REVERSE)) throw malformed();
  try {
    const after = strictUtf8.decode(bytes.subarray(2));
    assertUserKey(after);
    return { after, reverse: direction === REVERSE };
  } catch (cause) {
    throw malformed(cause);
  }
}

function malformed(cause?: unknown): AspenError {
  return new AspenError("invalid_request", "not a continuation that this store returned", { cause });
}
