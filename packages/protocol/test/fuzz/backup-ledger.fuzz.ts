import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import { decodeBackupLedger, encodeBackupLedger, type BackupLedger } from "../../src/backup/backup-ledger.ts";

const PLAIN = { noNullPrototype: true };
const name = fc.string({ minLength: 1, maxLength: 20 });
const names = fc.array(name, { maxLength: 3 });
const backup = fc.option(fc.record({ name, logTimeMs: fc.nat() }, PLAIN), { nil: undefined });
const watched = fc.option(fc.record({ hashes: names, logTimeMs: fc.nat() }, PLAIN), { nil: undefined });
const role = fc.constantFrom("writer", "drill");
const origin = fc.option(name, { nil: undefined });

export const target = defineTarget<BackupLedger>({
  name: "protocol/backup-ledger",
  decodes: "what a cluster stores about its automatic backups, in the replicated state",
  covers: ["decodeBackupLedger"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => bytesOfHex("8a016161616266777269746572f68080f6f6f6"),
  values: fc.record(
    {
      clusterId: name,
      seriesId: name,
      role,
      origin,
      damaged: names,
      replaces: names,
      begun: backup,
      verified: backup,
      watched,
    },
    PLAIN,
  ),
  decode: throwing(decodeBackupLedger, DecodeError),
  encode: { form: "canonical", write: encodeBackupLedger },
  canaries: [
    {
      name: "cells after the ledger",
      file: "packages/protocol/src/backup/backup-ledger.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
