// For the other packages of Aspen. Any release may change or remove these names.
export {
  createSecretKey,
  createSha256,
  ed25519BackgroundVerifier,
  ed25519Signer,
  ed25519Verifier,
  equalSecrets,
  hkdfSha256,
  hmacSha256,
  randomBytes,
  sha256,
  shake128,
} from "./crypto.ts";
export type { KeyObject } from "./key-object.ts";
export type { Ed25519Signer, Sha256 } from "./primitives.ts";
