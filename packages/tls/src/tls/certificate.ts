/**
 * The X.509 certificate with which an endpoint proves its peer id to TLS. Its key is the endpoint's Ed25519 key. A
 * handshake completes only with a signature of that key, so the certificate needs no other contents, and no issuer.
 */
import { randomBytes, sign, X509Certificate } from "node:crypto";
import { peerIdOfPublicKey } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import type { IdentityKey } from "../links/identity.ts";

// All certificates are the same except for serial number, key and signature, which have fixed lengths. So the constants
// below hold the fixed parts of their DER encoding.
/**
 * The start of the signed part, up to the random bytes of the serial number. These tell apart two endpoints with the
 * same key.
 */
const HEAD = Buffer.from("308189a003020102020901", "hex");
const SERIAL_BYTES = 8;
const ED25519 = "300506032b6570";
const COMMON_NAME_ASPEN = "3010310e300c06035504030c05617370656e";
/**
 * The certificate is valid from 1970 to the end of 9999, because an identity does not expire, and a wrong clock must
 * not disconnect a cluster.
 */
const VALIDITY = "3020170d3730303130313030303030305a180f39393939313233313233353935395a";
const SIGNED_PART = Buffer.from(
  `${ED25519}${COMMON_NAME_ASPEN}${VALIDITY}${COMMON_NAME_ASPEN}302a${ED25519}032100`,
  "hex",
);
const CERTIFICATE = Buffer.from("3081d6", "hex");
const SIGNATURE = Buffer.from(`${ED25519}034100`, "hex");

/** An endpoint's private key and certificate as PEM texts, the form that `node:tls` takes. */
export interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
}

export function createTlsIdentity({ key, publicKey }: IdentityKey): TlsIdentity {
  const signedPart = Buffer.concat([HEAD, randomBytes(SERIAL_BYTES), SIGNED_PART, publicKey]);
  const certificate = Buffer.concat([CERTIFICATE, signedPart, SIGNATURE, sign(null, signedPart, key)]);
  const cert = `-----BEGIN CERTIFICATE-----\n${certificate.toString("base64")}\n-----END CERTIFICATE-----\n`;
  return { key: key.export({ type: "pkcs8", format: "pem" }).toString(), cert };
}

/** The peer that a certificate names. `undefined` if it has no Ed25519 key, or is not valid at this time. */
export function decodeCertificate(given: Uint8Array | X509Certificate, wallMs: number): PeerId | undefined {
  const certificate = parse(given);
  if (certificate?.key.asymmetricKeyType !== "ed25519") return undefined;
  const { key, firstMs, lastMs } = certificate;
  // The condition is negated so that an unreadable date, which is `NaN`, is refused too.
  if (!(firstMs <= wallMs && wallMs <= lastMs)) return undefined;
  // The key is exported as JWK, because OpenSSL takes fifteen times as long to export it as DER.
  return peerIdOfPublicKey(Buffer.from(key.export({ format: "jwk" }).x ?? "", "base64url"));
}

function parse(given: Uint8Array | X509Certificate) {
  try {
    // The dates are parsed from their texts. For a malformed date, `validToDate` and `validFromDate` are arbitrary,
    // whereas the text does not parse.
    const {
      publicKey: key,
      validFrom,
      validTo,
    } = given instanceof X509Certificate ? given : new X509Certificate(given);
    return { key, firstMs: Date.parse(validFrom), lastMs: Date.parse(validTo) };
  } catch {
    // The bytes are not a certificate, or OpenSSL does not know this kind of key.
    return undefined;
  }
}
