import { defineTarget } from "@aspenjs/fuzz";
import { equalBytes, joinBytes } from "@aspenjs/runtime/internal";
import { NoiseChannel } from "../../src/websocket/noise-channel.ts";
import { keyPairOf } from "../../src/websocket/noise.ts";
import { NODE, NOISE, PAGE, record, respond } from "../websocket/scripted-node.ts";

const EPHEMERAL_KEYS = keyPairOf(new Uint8Array(32).fill(3));
const PLAINTEXTS = [Uint8Array.of(1, 2, 3), new Uint8Array(0), new Uint8Array(40).fill(4)];

/** All that an honest node sends. */
function transcript(): Uint8Array {
  const { message, outgoing } = respond(NODE, EPHEMERAL_KEYS.publicKey);
  return joinBytes([NOISE, record(message), ...PLAINTEXTS.map((plaintext) => record(outgoing.encrypt(plaintext)))]);
}

const HONEST = transcript();

/** The channel may accept only a beginning of what the node has sent (TW1, TW2). */
export const target = defineTarget<number>({
  name: "transport/noise-channel",
  decodes: "the handshake and the encrypted records that a page gets",
  covers: [],
  frameBytesMax: 1_024,
  seeds: () => [HONEST],
  decode: (bytes) => {
    let readBytes = 0;
    let acceptedBytes = 0;
    const accept = (): undefined => void (acceptedBytes = readBytes);
    const channel = new NoiseChannel({
      credentials: PAGE,
      ephemeralKeys: EPHEMERAL_KEYS,
      send: () => {},
      refusalOf: () => undefined,
      onSecured: accept,
      onPlaintext: accept,
    });
    channel.start();
    let fault: Error | undefined;
    while (readBytes < bytes.byteLength && fault === undefined) {
      readBytes += 1;
      fault = channel.push(bytes.subarray(readBytes - 1, readBytes));
    }
    if (!equalBytes(bytes.subarray(0, acceptedBytes), HONEST.subarray(0, acceptedBytes))) {
      throw new Error("bytes were accepted that the node has not sent");
    }
    return fault === undefined ? { kind: "value", value: acceptedBytes } : { kind: "refused" };
  },
  canaries: [
    {
      name: "a record that is not authentic",
      file: "packages/transport/src/websocket/noise-channel.ts",
      find: "incoming.decrypt(record);",
      replace: "incoming.decrypt(record) ?? record;",
    },
  ],
});
