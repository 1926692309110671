import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import { decodeRestoreNote, encodeRestoreNote, type RestoreNote } from "../../src/backup/change-cursor.ts";

const PLAIN = { noNullPrototype: true };
const name = fc.string({ minLength: 1, maxLength: 20 });
const end = fc.option(fc.record({ revision: fc.nat(), hash: name }, PLAIN), { nil: undefined });
const problem = fc.option(name, { nil: undefined });

export const target = defineTarget<RestoreNote>({
  name: "protocol/restore-note",
  decodes: "what a restored cluster stores about its restore, in the replicated state",
  covers: ["decodeRestoreNote"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => bytesOfHex("8601616100f601f6"),
  values: fc.record({ origin: name, momentMs: fc.nat(), problem, firstRevision: fc.nat(), end }, PLAIN),
  decode: throwing(decodeRestoreNote, DecodeError),
  encode: { form: "canonical", write: encodeRestoreNote },
  canaries: [
    {
      name: "cells after the note",
      file: "packages/protocol/src/backup/change-cursor.ts",
      find: "  row.end();\n  return value;",
      replace: "  return value;",
    },
  ],
});
