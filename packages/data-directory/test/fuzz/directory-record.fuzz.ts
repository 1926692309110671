import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import {
  formatDirectoryRecord,
  parseDirectoryRecord,
  type DirectoryRecord,
} from "../../src/fs/directory/directory-record.ts";

const RECORD: DirectoryRecord = {
  version: 2,
  pending: { replaced: ["state/state.sqlite", "log/a"], removed: ["state/state.sqlite-wal"] },
  fields: { nodeId: "7", founding: null },
};

export const target = defineTarget<DirectoryRecord>({
  name: "data-directory/directory-record",
  decodes: "which version a data directory has, and which files its upgrade has still to put in place",
  covers: ["parseDirectoryRecord", "parseJsonRecord"],
  frameBytesMax: 65_536,
  amplification: {
    times: 64,
    reason: "JSON is read whole before anything in it can be counted; the file is the node's own",
  },
  seeds: () => [
    bytesOf(formatDirectoryRecord(RECORD)),
    bytesOf(formatDirectoryRecord({ ...RECORD, pending: undefined })),
    bytesOf('{"version":1,"pending":{"replaced":["../a"],"removed":["/a","a//b","."]}}'),
    bytesOf('{"version":0}'),
  ],
  dictionary: ["..", "/", "\\\\", ".", ":", "null", "[]", '"__proto__":', "version", "pending"].map(bytesOf),
  decode: throwing((bytes) => parseDirectoryRecord("identity.json", textOf(bytes)), AspenError),
  encode: { form: "normal", write: (record) => bytesOf(formatDirectoryRecord(record)) },
  check: ({ version, pending }) => {
    if (!Number.isSafeInteger(version) || version < 1) throw new Error(`${version} is no version`);
    for (const path of [...(pending?.replaced ?? []), ...(pending?.removed ?? [])]) {
      const names = path.split(/[/\\]/);
      if (names.some((name) => ["", ".", ".."].includes(name))) throw new Error(`"${path}" leads out of the directory`);
    }
  },
  canaries: [
    {
      name: "a path that leads out of the directory",
      file: "packages/data-directory/src/fs/directory/directory-record.ts",
      find: ' && name !== ".." &&',
      replace: " &&",
    },
    {
      name: "a version that is none",
      file: "packages/data-directory/src/fs/directory/directory-record.ts",
      find: "if (!Number.isSafeInteger(version) || Number(version) < 1) {",
      replace: "if (!Number.isSafeInteger(version)) {",
    },
  ],
});
