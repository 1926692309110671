import { defineTarget } from "@aspenjs/fuzz";
import { equalBytes, joinBytes } from "@aspenjs/runtime/internal";
import { ByteReader } from "../../src/websocket/byte-reader.ts";
import { CipherState } from "../../src/websocket/noise.ts";
import { ProtocolSelection } from "../../src/websocket/protocol-selection.ts";
import { recordOf, RecordReader } from "../../src/websocket/records.ts";

const KEY = new Uint8Array(32).fill(3);
const PLAINTEXTS = [Uint8Array.of(1, 2, 3), new Uint8Array(0), new Uint8Array(40).fill(4)];
const sender = new CipherState(KEY);
const HONEST = joinBytes([
  new ProtocolSelection("/noise").proposal,
  ...PLAINTEXTS.map((plaintext) => recordOf(sender.encrypt(plaintext))),
]);

/** Only a beginning of what the node has sent may be accepted (TW2). A handshake for each input would be too slow. */
export const target = defineTarget<number>({
  name: "transport/noise-records",
  decodes: "the selection of Noise and the encrypted records that a page gets, byte by byte",
  covers: [],
  frameBytesMax: 1_024,
  seeds: () => [HONEST],
  decode: (bytes) => {
    const reader = new ByteReader();
    const selection = new ProtocolSelection("/noise");
    const records = new RecordReader(reader);
    const cipher = new CipherState(KEY);
    let acceptedCount = 0;
    for (let end = 1; end <= bytes.byteLength; end += 1) {
      reader.push(bytes.subarray(end - 1, end));
      if (!selection.read(reader)) return { kind: "refused" };
      const message = records.next();
      if (message === undefined) continue;
      if (cipher.decrypt(message) === undefined) return { kind: "refused" };
      if (!equalBytes(bytes.subarray(0, end), HONEST.subarray(0, end))) throw new Error("changed bytes were accepted");
      acceptedCount += 1;
    }
    return { kind: "value", value: acceptedCount };
  },
  canaries: [
    {
      name: "a record that is not authentic",
      file: "packages/transport/src/websocket/noise.ts",
      find: "return cipher.decrypt(ciphertext);",
      replace: "return ciphertext;",
    },
  ],
});
