import { AspenError } from "@aspenjs/runtime";
import { decodeTextFile } from "@aspenjs/runtime/internal/text";
import { isBinarySecret } from "./binary-secrets.ts";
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
  if (typeof given === "string") return secretOfText(given);
  const text = decodeTextFile(given);
  if (text === undefined) return secretOfBytes(given);
  if (!isBinarySecret(given, text)) return secretOfText(text);
  if (parsedSecret(text) === undefined) return secretOfBytes(given);
  throw new AspenError(
    "invalid_request",
    'these bytes can mean two secrets, because they are hex or base32 in UTF-16. Give bytes.toString("hex") if a cluster ' +
      "already uses them as they are. Otherwise save the file as UTF-8",
  );
}

function secretOfText(text: string): ClusterSecret {
  return parsedSecret(text) ?? secretOfBytes(new TextEncoder().encode(text.trim()));
}

function parsedSecret(text: string): ClusterSecret | undefined {
  try {
    return ClusterSecret.parse(text);
  } catch (error) {
    if (AspenError.isCode(error, "invalid_request")) return undefined;
    throw error;
  }
}

function secretOfBytes(bytes: Uint8Array): ClusterSecret {
  const { secretBytesMin: min, secretBytesMax: max } = protocolLimits;
  if (bytes.byteLength >= min && bytes.byteLength <= max) return ClusterSecret.fromBytes(bytes);
  const problem = `it is too ${bytes.byteLength < min ? "short" : "long"}: it needs ${min} to ${max} characters or bytes`;
  throw new AspenError("invalid_request", `${problem}, and has ${bytes.byteLength}. ${SECRET_ADVICE}`);
}
