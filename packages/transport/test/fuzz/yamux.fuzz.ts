import { isDeepStrictEqual } from "node:util";
import { defineTarget } from "@aspenjs/fuzz";
import { joinBytes } from "@aspenjs/runtime/internal";
import { YamuxStream } from "../../src/websocket/yamux-stream.ts";
import { ACK, dataFrame, FIN, GO_AWAY, header, PING, SYN, WINDOW_UPDATE } from "../websocket/scripted-node.ts";

function readIn(bytes: Uint8Array, pieceBytes: (at: number) => number) {
  const data: number[] = [];
  const answers: number[] = [];
  const stream = new YamuxStream({
    frameBytesMax: 64,
    send: (frame) => answers.push(...frame),
    onData: (piece) => data.push(...piece),
  });
  stream.open();
  answers.length = 0;
  let fault: string | undefined;
  for (let at = 0; at < bytes.byteLength && fault === undefined; at += pieceBytes(at)) {
    fault = stream.push(bytes.subarray(at, at + pieceBytes(at)))?.message;
  }
  if (answers.length > bytes.byteLength) throw new Error("a peer gets more bytes than it has sent");
  return { data, answers, fault, isEnded: stream.isEnded };
}

export const target = defineTarget<ReturnType<typeof readIn>>({
  name: "transport/yamux",
  decodes: "the frames of Yamux that a page gets, in pieces of any length",
  covers: [],
  frameBytesMax: 4_096,
  seeds: () => [
    joinBytes([header(WINDOW_UPDATE, ACK, 1_000), dataFrame(new Uint8Array(40).fill(5)), header(PING, SYN, 1)]),
    joinBytes([dataFrame(Uint8Array.of(1, 2, 3), FIN), header(GO_AWAY, 0, 0)]),
  ],
  decode: (bytes) => {
    const whole = readIn(bytes, () => bytes.byteLength);
    const cut = readIn(bytes, (at) => 1 + ((bytes[at] ?? 0) % 17));
    if (!isDeepStrictEqual(whole, cut)) throw new Error("the pieces change what is read (TW3)");
    return whole.fault === undefined ? { kind: "value", value: whole } : { kind: "refused" };
  },
  canaries: [
    {
      name: "a field that begins with the rest of the one before it",
      file: "packages/transport/src/websocket/byte-reader.ts",
      find: "    this.#filledBytes = 0;\n",
      replace: "",
    },
  ],
});
