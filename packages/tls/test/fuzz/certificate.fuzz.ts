import { X509Certificate } from "node:crypto";
import { defineTarget, optional } from "@aspenjs/fuzz";
import { generateIdentityKey } from "../../src/links/identity.ts";
import { createTlsIdentity, decodeCertificate } from "../../src/tls/certificate.ts";
import { P256_IDENTITY, derOf, validUntil } from "@aspenjs/helpers/certificates";

/** In the year 2100, when the P-256 certificate is valid too. */
const WALL_MS = Date.UTC(2_100);

const identity = createTlsIdentity(generateIdentityKey());

export const target = defineTarget<string>({
  name: "tls/certificate",
  decodes: "the TLS certificate of a peer",
  covers: ["decodeCertificate"],
  frameBytesMax: 16_384,
  seeds: () => [identity, validUntil(identity, "20010101000000Z"), P256_IDENTITY].map(({ cert }) => derOf(cert)),
  decode: optional((bytes) => decodeCertificate(bytes, WALL_MS)),
  check: (_peerId, bytes) => {
    const { publicKey, validTo } = new X509Certificate(bytes);
    if (publicKey.asymmetricKeyType !== "ed25519") throw new Error("a key that is no identity was accepted");
    if (!(Date.parse(validTo) >= WALL_MS)) throw new Error("an expired certificate was accepted");
  },
  canaries: [
    {
      name: "a certificate that has expired",
      file: "packages/tls/src/tls/certificate.ts",
      find: " && wallMs <= lastMs",
      replace: "",
    },
    {
      name: "a key of another kind",
      file: "packages/tls/src/tls/certificate.ts",
      find: 'certificate?.key.asymmetricKeyType !== "ed25519"',
      replace: "certificate === undefined",
    },
  ],
});
