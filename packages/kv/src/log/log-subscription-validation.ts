import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { assertProgressEvery } from "../watches/watch-validation.ts";
import type { LogSubscriptionRequest } from "./log-subscription.ts";

/** @throws AspenError `invalid_request` */
export function assertLogSubscription({ fromIndex, keyPrefixes, progressEveryMs }: LogSubscriptionRequest): void {
  if (fromIndex !== undefined && !(Number.isSafeInteger(fromIndex) && fromIndex >= 1)) {
    throw new AspenError("invalid_request", "a subscription starts at an index of at least 1", {
      details: { fromIndex },
    });
  }
  if (keyPrefixes !== undefined) assertKeyPrefixes(keyPrefixes);
  assertProgressEvery(progressEveryMs);
}

function assertKeyPrefixes(keyPrefixes: readonly string[]): void {
  const { logKeyPrefixesMax: max, keyBytesMax } = limits;
  if (keyPrefixes.length === 0) {
    throw new AspenError("invalid_request", "keyPrefixes must not be empty; omit it to subscribe to all keys");
  }
  if (keyPrefixes.length > max) {
    throw new AspenError("invalid_request", `a subscription has at most ${max} prefixes`, {
      details: { count: keyPrefixes.length, max },
    });
  }
  for (const prefix of keyPrefixes) {
    if (!prefix.isWellFormed()) {
      throw new AspenError("invalid_request", "a prefix must not hold an unpaired surrogate");
    }
    const size = utf8ByteLength(prefix);
    if (size <= keyBytesMax) continue;
    throw new AspenError("invalid_request", `a prefix has at most ${keyBytesMax} bytes`, {
      details: { size, max: keyBytesMax },
    });
  }
}
