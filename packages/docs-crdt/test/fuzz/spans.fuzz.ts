import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import { decodeSpans, encodeSnapshot, type Span } from "../../src/snapshots/spans.ts";

export const target = defineTarget<readonly Span[]>({
  name: "docs-crdt/spans",
  decodes: "what a snapshot of a Yjs document replaces",
  covers: ["decodeSpans"],
  frameBytesMax: limits.inlineBytesMax,
  seeds: () => [encodeSnapshot(Uint8Array.of(0, 0), [{ session: 2 ** 47 + 1, from: 0, before: 20 }])],
  decode: throwing(decodeSpans, DecodeError),
  canaries: [
    {
      name: "more spans than bytes",
      file: "packages/docs-crdt/src/snapshots/spans.ts",
      find: "length * SPAN_BYTES > end",
      replace: "length > end",
    },
  ],
});
