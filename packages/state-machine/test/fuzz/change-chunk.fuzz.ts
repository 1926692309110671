import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { decodeChunk, encodeChunk } from "../../src/history/change-chunk.ts";
import type { SavedChanges } from "../../src/history/change-row.ts";
import { ChangeSegment, segmentBytesFor } from "../../src/history/change-segment.ts";
import { savedChanges } from "./saved-values.ts";

const LAST_REVISION = 300;

const encode = (saved: readonly SavedChanges[]): Uint8Array => {
  const firstRevision = saved[0]?.revision ?? LAST_REVISION;
  const byteLength = saved.reduce((sum, { content }) => sum + segmentBytesFor(content.byteLength), 0);
  const segment = new ChangeSegment(firstRevision, new Uint8Array(byteLength));
  for (const changes of saved) segment.addRow(changes);
  return encodeChunk(segment.partFrom(firstRevision)).content;
};

export const target = defineTarget<readonly SavedChanges[]>({
  name: "state-machine/change-chunk",
  decodes: "the changes of consecutive revisions",
  covers: ["decodeChunk"],
  // A chunk has up to 24 MiB. Chunks come from the local disk alone.
  frameBytesMax: 65_536,
  seeds: () => [savedChanges, savedChanges.slice(1)].map(encode),
  decode: throwing((bytes) => decodeChunk({ lastRevision: LAST_REVISION, content: bytes }), DecodeError),
  encode: { form: "canonical", write: encode },
  check: (value) => {
    if (value.length === 0) throw new Error("an empty chunk");
    if (value.at(-1)?.revision !== LAST_REVISION) throw new Error("another last revision");
  },
  canaries: [
    {
      name: "cells after a revision",
      file: "packages/state-machine/src/history/change-chunk.ts",
      find: "    cells.end();\n",
      replace: "",
    },
  ],
});
