import { defineTarget, optional } from "@aspenjs/fuzz";
import type { PeerAddress } from "@aspenjs/ports";
import { decodePeers, encodePeers } from "../../src/document/membership.ts";
import { limits } from "../../src/limits.ts";

export const target = defineTarget<readonly PeerAddress[]>({
  name: "docs-crdt/peers",
  decodes: "the peers of a copy, on disk",
  covers: ["decodePeers"],
  frameBytesMax: limits.ticketBytesMax,
  seeds: () => [encodePeers([]), encodePeers([{ peerId: "peer-1", addresses: ["/ip4/127.0.0.1/tcp/7600"] }])],
  decode: optional(decodePeers),
  encode: { form: "canonical", write: encodePeers },
  canaries: [
    {
      name: "cells after the peers",
      file: "packages/codec/src/rows/try-decode.ts",
      find: "    row.end();\n",
      replace: "",
    },
  ],
});
