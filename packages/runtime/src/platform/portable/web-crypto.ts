/** Ed25519 of the browser, which is many times faster than JavaScript and does not run on the thread of the page. */
import type { Ed25519BackgroundVerifier } from "../../crypto/primitives.ts";
import { hexToBytes } from "./bytes.ts";

const ALGORITHM = "Ed25519";

/**
 * A test signature that is valid only for an implementation that multiplies by the cofactor, as a browser may. Such a
 * browser would accept signatures that Node.js refuses, so its Ed25519 is not used.
 */
const PROBE = {
  publicKey: "b1cde460f1f552d64f16f802112542489dda93009995b104db446de5ae97c4d7",
  message: "0001",
  commitment: "ca0ccd230c9b69beb86d400f2593ee427245b6e63fc3da6807ba4931d56fd283",
  response: "3197ebcd7bd340db3fbb357829bbba1fb95bb70d8dd60caa559d73546272080f",
};

let hasOurRules: Promise<boolean> | undefined;

export const ed25519BackgroundVerifier: ((publicKey: Uint8Array) => Ed25519BackgroundVerifier) | undefined = (
  publicKey,
) => {
  const usable = (hasOurRules ??= refusesProbe());
  const verify = webVerifier(publicKey);
  return async (message, signature) => (await usable) && (await verify(message, signature)) === true;
};

async function refusesProbe(): Promise<boolean> {
  const verify = webVerifier(hexToBytes(PROBE.publicKey));
  return (await verify(hexToBytes(PROBE.message), hexToBytes(PROBE.commitment + PROBE.response))) === false;
}

/**
 * Returns a function that verifies with WebCrypto. It resolves with `undefined` in a page without TLS, in a browser
 * without Ed25519, and for a key that the browser refuses.
 */
function webVerifier(
  publicKey: Uint8Array,
): (message: Uint8Array, signature: Uint8Array) => Promise<boolean | undefined> {
  const keyBytes = new Uint8Array(publicKey);
  let key: ReturnType<typeof crypto.subtle.importKey> | undefined;
  return async (message, signature) => {
    try {
      key ??= crypto.subtle.importKey("raw", keyBytes, ALGORITHM, false, ["verify"]);
      return await crypto.subtle.verify(ALGORITHM, await key, new Uint8Array(signature), new Uint8Array(message));
    } catch {
      return undefined;
    }
  };
}
