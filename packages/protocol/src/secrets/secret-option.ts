import { AspenError } from "@aspenjs/runtime";
import { protocolLimits } from "../limits.ts";
import { ClusterSecret } from "./cluster-secret.ts";

export const SECRET_ADVICE = 'Give all nodes the same secret; "openssl rand -hex 32" prints one';

/**
 * Turns the `secret` option into a cluster secret. Hex and base32 are decoded, as in `aspen-node`, and any other text
 * stands for its UTF-8 bytes. Bytes that contain text are treated as that text, so that a secret file gives the same
 * secret whether the application reads it as a string or as bytes.
 * @throws AspenError `invalid_request`
 */
export function secretOf(given: string | Uint8Array): ClusterSecret {
  const text = typeof given === "string" ? given : new TextDecoder().decode(given);
  if (typeof given !== "string" && /[^\P{Cc}\t\r\n]|\uFFFD/u.test(text)) return secretOfBytes(given);
  try {
    return ClusterSecret.parse(text);
  } catch (error) {
    if (!AspenError.isCode(error, "invalid_request")) throw error;
    return secretOfBytes(new TextEncoder().encode(text.trim()));
  }
}

function secretOfBytes(bytes: Uint8Array): ClusterSecret {
  const { secretBytesMin: min, secretBytesMax: max } = protocolLimits;
  if (bytes.byteLength >= min && bytes.byteLength <= max) return ClusterSecret.fromBytes(bytes);
  const problem = `it is too ${bytes.byteLength < min ? "short" : "long"}: it needs ${min} to ${max} characters or bytes`;
  throw new AspenError("invalid_request", `${problem}, and has ${bytes.byteLength}. ${SECRET_ADVICE}`);
}
