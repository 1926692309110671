import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { generateKeyPair, privateKeyToProtobuf } from "@libp2p/crypto/keys";
import { readIdentity } from "@aspenjs/tls/internal/system";

const keys = await Promise.all([generateKeyPair("Ed25519"), generateKeyPair("secp256k1")]);

export const target = defineTarget<string>({
  name: "transport/private-key",
  decodes: "the private key of a node",
  covers: [],
  frameBytesMax: 4_096,
  seeds: () => keys.map((key) => privateKeyToProtobuf(key)),
  decode: throwing((bytes) => readIdentity(bytes).peerId, AspenError),
  canaries: [
    {
      name: "bytes of another length",
      file: "packages/tls/src/links/identity.ts",
      find: "bytes.byteLength !== PRIVATE_KEY_BYTES || ",
      replace: "",
    },
  ],
});
