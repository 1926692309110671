import { wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { borrowing } from "./borrowed-values.ts";
import type { Codec } from "./codec.ts";

const textEncoder = new TextEncoder();
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Text as UTF-8. Rejects invalid UTF-8, and text with an unpaired surrogate, which has no UTF-8 form. */
export function text(): Codec<string> {
  return borrowing({ encode: encodeText, decode: decodeText });
}

/** @throws AspenError `invalid_request` */
export function encodeText(value: string): Uint8Array {
  if (typeof value !== "string") {
    throw wrongCall("the value is not text", 'put("key", "text"), json().put("key", 1) or bytes().put("key", bytes)');
  }
  if (value.isWellFormed()) return textEncoder.encode(value);
  throw new AspenError("invalid_request", "the value has an unpaired surrogate");
}

/** @throws AspenError `unsupported` */
export function decodeText(value: Uint8Array): string {
  try {
    return strictUtf8.decode(value);
  } catch (cause) {
    throw new AspenError("unsupported", "the value is not UTF-8 text", { cause });
  }
}
