/** Certificates that an endpoint must refuse. */
import { sign, createPrivateKey } from "node:crypto";

interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
}

const HEADER_BYTES = 3;
const SIGNATURE_BYTES = 64;
/** Algorithm and head of the signature, between the signed part and the signature. */
const TRAILER_BYTES = 10;

/** The same identity with another last day, correctly signed. */
export function validUntil({ key, cert }: TlsIdentity, time: `${number}Z`): TlsIdentity {
  const changed = Buffer.from(derOf(cert).toString("latin1").replace("99991231235959Z", time), "latin1");
  const signedPart = changed.subarray(HEADER_BYTES, -SIGNATURE_BYTES - TRAILER_BYTES);
  changed.set(sign(null, signedPart, createPrivateKey(key)), changed.byteLength - SIGNATURE_BYTES);
  return { key, cert: pem("CERTIFICATE", changed.toString("base64")) };
}

export function derOf(cert: string): Buffer {
  return Buffer.from(cert.replaceAll(/-----.*-----|\n/g, ""), "base64");
}

function pem(label: string, base64: string): string {
  return `-----BEGIN ${label}-----\n${base64}\n-----END ${label}-----\n`;
}

/** A self-signed certificate of an ordinary server, with a P-256 key. */
export const P256_IDENTITY: TlsIdentity = {
  key: pem(
    "PRIVATE KEY",
    "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg9NV0WmHMECvEF6AGjiAL4oys8khbV7Tfob7xalMHA+qhRANCAAR+xh0JEHtsuyz8" +
      "YhD+rRS+GTCviANhbn+sEoA+d8s6Te1xMPHWYuRqxcJeFm0f2c9cC2ZcqgaISW1FhDCbXuWc",
  ),
  cert: pem(
    "CERTIFICATE",
    "MIIBdjCCAR2gAwIBAgIUNu4YCRDmX9kv2q88q7xGifMZiW8wCgYIKoZIzj0EAwIwEDEOMAwGA1UEAwwFb3RoZXIwIBcNMjYxMjIwMTMwNTI1WhgP" +
      "MjEyNjExMjYxMzA1MjVaMBAxDjAMBgNVBAMMBW90aGVyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEfsYdCRB7bLss/GIQ/q0Uvhkwr4gDYW5/" +
      "rBKAPnfLOk3tcTDx1mLkasXCXhZtH9nPXAtmXKoGiEltRYQwm17lnKNTMFEwHQYDVR0OBBYEFC8q5D2f/n0mBNXXcjvUl7nLcAPcMB8GA1UdIwQY" +
      "MBaAFC8q5D2f/n0mBNXXcjvUl7nLcAPcMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDRwAwRAIgCta7H6ztILn7fjb4uHKIUYZPO+LvDXpL" +
      "5n6pqP0o5ocCIG7AuZ0hCSa4wRWJV0erMwF5LcjJCSJpuxp8i+u/Urxd",
  ),
};
