import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { compareKeys, type KeyChange } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { decodeChanges, encodeChanges } from "../../src/history/change-row.ts";
import { changes } from "./saved-values.ts";

const REVISION = 300;

export const target = defineTarget<readonly KeyChange[]>({
  name: "state-machine/change-row",
  decodes: "the changes of one revision",
  covers: ["decodeChanges"],
  // A row has up to 24 MiB. Rows come from the local disk or from a verified snapshot, not from a peer.
  frameBytesMax: 65_536,
  amplification: { times: 200, reason: "changes may have as many cells as a transaction and its ranges have keys" },
  seeds: () => [[], changes.slice(0, 1), changes.slice(2, 3), changes].map(encodeChanges),
  decode: throwing((bytes) => decodeChanges({ revision: REVISION, content: bytes }), DecodeError),
  encode: { form: "canonical", write: (value) => encodeChanges(value) },
  check: (value) => {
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
      find: "compareKeys(lastKey, key) >= 0",
      replace: "lastKey === key",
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
      find: 'readKeyValueEntry(cells.row("previous")));\n  row.end();',
      replace: 'readKeyValueEntry(cells.row("previous")));',
    },
  ],
});
