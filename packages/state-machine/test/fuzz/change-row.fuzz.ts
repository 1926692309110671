import { DecodeError } from "@aspenjs/codec";
import { CellWriter } from "@aspenjs/codec/internal";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { compareKeys, type RecordedRevision } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { changesByteLength, decodeRevision, writeChanges } from "../../src/history/change-row.ts";
import { changes, touches } from "./saved-values.ts";

const REVISION = 300;

function rowOf(recorded: Omit<RecordedRevision, "revision">): Uint8Array {
  const [row, cells] = [new Uint8Array(changesByteLength(recorded.changes, recorded.touches)), new CellWriter()];
  cells.moveTo(row, 0);
  writeChanges(cells, recorded.changes, recorded.touches);
  return row;
}

export const target = defineTarget<RecordedRevision>({
  name: "state-machine/change-row",
  decodes: "the changes of one revision",
  covers: ["decodeChanges", "decodeRevision"],
  // A row has up to 24 MiB. Rows come from the local disk or from a verified snapshot, not from a peer.
  frameBytesMax: 65_536,
  amplification: { times: 200, reason: "changes may have as many cells as a transaction and its ranges have keys" },
  seeds: () => [
    ...[[], changes.slice(0, 1), changes.slice(2, 3), changes].map((some) => rowOf({ changes: some })),
    rowOf({ changes: changes.slice(3, 4), touches }),
  ],
  decode: throwing((bytes) => decodeRevision({ revision: REVISION, content: bytes }), DecodeError),
  encode: { form: "canonical", write: rowOf },
  check: ({ changes: value, touches: touched = [] }) => {
    if (touched.some(({ key }, at) => at > 0 && compareKeys(touched[at - 1]?.key ?? "", key) >= 0)) {
      throw new Error("out of order");
    }
    for (const [position, change] of value.entries()) {
      const earlier = value[position - 1];
      const isInOrder = earlier === undefined || compareKeys(changedKey(earlier), changedKey(change)) < 0;
      if (!isInOrder) throw new Error("out of order");
      if (change.kind === "put" && change.entry.modRevision !== REVISION) throw new Error("of another revision");
      const { previous } = change;
      if (previous === undefined) continue;
      if (previous.key !== changedKey(change)) throw new Error("of another key");
      if (previous.modRevision >= REVISION) throw new Error("from the future");
    }
  },
  canaries: [
    {
      name: "keys out of order",
      file: "packages/state-machine/src/history/change-row.ts",
      find: "compareKeys(keys[at - 1] as string, key) < 0",
      replace: "keys[at - 1] !== key",
    },
    {
      name: "an entry of another revision",
      file: "packages/state-machine/src/history/change-row.ts",
      find: 'if (entry.modRevision !== revision) throw new DecodeError("a change belongs to another revision");',
      replace: "",
    },
    {
      name: "what another key held before",
      file: "packages/state-machine/src/history/change-row.ts",
      find: 'if (previous.key !== key) throw new DecodeError("the previous entry belongs to another key");',
      replace: "",
    },
    {
      name: "cells after a change",
      file: "packages/state-machine/src/history/change-row.ts",
      find: "    cells.end();\n",
      replace: "",
    },
  ],
});
