/** The document content that a backup leaves out, as a chunk of `/aspen/backup/1`. SPEC.md, section 11. */
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { joinBytes } from "@aspenjs/runtime/internal";
import { readDocumentName } from "../documents/document-cells.ts";
import { protocolLimits } from "../limits.ts";

/** Keys of documents whose content no reachable member has. The backup has these keys without their content. */
export interface BackupOmissions {
  readonly keyCount: number;
  /** The first 100 of the keys whose content is missing, or all of them if there are fewer. */
  readonly keys: readonly { readonly document: string; readonly key: string }[];
}

const OMISSIONS = 2;
const KEYS_MAX = 100;

export function encodeBackupOmissions({ keyCount, keys }: BackupOmissions): Uint8Array {
  const named = keys.slice(0, KEYS_MAX).map(({ document, key }) => [document, key]);
  return joinBytes([Uint8Array.of(OMISSIONS), encodeRow([keyCount, named])]);
}

/** Returns `undefined` if the chunk is not a list of omissions. @throws DecodeError */
export function decodeBackupOmissions(chunk: Uint8Array): BackupOmissions | undefined {
  if (chunk[0] !== OMISSIONS) return undefined;
  const row = decodeRow(chunk.subarray(1), protocolLimits.backupPartBytesMax);
  const keyCount = row.integer("keyCount");
  const keys = row.list("keys", KEYS_MAX, (items) => {
    const cells = items.row("key");
    const named = { document: readDocumentName(cells), key: cells.text("key", limits.keyBytesMax) };
    cells.end();
    return named;
  });
  row.end();
  if (keys.length > keyCount) throw new DecodeError("more keys are named than counted");
  return { keyCount, keys };
}
