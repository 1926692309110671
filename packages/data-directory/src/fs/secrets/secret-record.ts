/** The content of `secrets.json`, which exists once a cluster has replaced its first secret. */
import { AspenError } from "@aspenjs/runtime";
import { assertChecksum, withChecksum } from "@aspenjs/runtime/internal/fs";
import { ClusterSecret, protocolLimits } from "@aspenjs/protocol";
import type { HeldSecrets } from "../../secret-store.ts";

const VERSION = 1;
const NAME = new RegExp(`^[0-9a-f]{${2 * protocolLimits.secretNameBytes}}$`);

export function formatSecretRecord({ secrets, retired }: HeldSecrets): string {
  const record = { version: VERSION, secrets: secrets.map((secret) => secret.format()), retired };
  return `${JSON.stringify(withChecksum(record), undefined, 2)}\n`;
}

/**
 * Parses and validates `secrets.json`. No error message reveals a secret.
 * @throws AspenError `corrupt`, or `unsupported` for an unknown version
 */
export function parseSecretRecord(path: string, text: string): HeldSecrets {
  const value = parseJson(text);
  if (typeof value !== "object" || value === null) throw new AspenError("corrupt", `${path} holds no record`);
  const { version, secrets, retired } = value as Readonly<Record<string, unknown>>;
  if (version !== VERSION) {
    throw new AspenError("unsupported", `${path} has a version that this release does not know`);
  }
  assertChecksum(path, value);
  const isWhole =
    isTextList(secrets, protocolLimits.secretsMax) &&
    isTextList(retired, protocolLimits.secretsRetiredMax) &&
    retired.every((name) => NAME.test(name));
  if (!isWhole) throw new AspenError("corrupt", `${path} is damaged`);
  try {
    return { secrets: secrets.map((secret) => ClusterSecret.parse(secret)), retired };
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    throw new AspenError("corrupt", `${path} is damaged: ${error.message}`);
  }
}

/**
 * Returns `undefined` for invalid JSON. The parser's error is dropped, because it would quote the text with its
 * secrets.
 */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isTextList(value: unknown, lengthMax: number): value is readonly string[] {
  return Array.isArray(value) && value.length <= lengthMax && value.every((item) => typeof item === "string");
}
