import type { BackupOmissions } from "@aspenjs/protocol";
import { keysText } from "../../blobs/lost-values.ts";

/** The content that a backup has left out. It still has the keys. */
export interface LeftOut {
  /** The keys whose large value no member has. */
  lostKeys?: readonly string[];
  documents?: BackupOmissions;
  /** The names of the documents whose replica cannot be read. */
  unreadable?: string[];
}

/** Says what an automatic backup lacks, or returns `undefined` if it lacks nothing. */
export function omissionWarning(leftOut: LeftOut): string | undefined {
  const warnings = [valuesWarning(leftOut), documentsWarning(leftOut)].filter((warning) => warning !== undefined);
  return warnings.length === 0 ? undefined : warnings.join(". Also, ");
}

function documentsWarning({ unreadable: [first, ...others] = [] }: LeftOut): string | undefined {
  if (first === undefined) return undefined;
  const more = others.length > 0 ? ` and of ${others.length} more` : "";
  return (
    `the latest backup lacks the content of the document "${first}"${more}, which this instance cannot read. ` +
    "If you need that content, copy an older backup before it is removed. The log of this instance says how to repair the document"
  );
}

function valuesWarning({ lostKeys, documents }: LeftOut): string | undefined {
  const parts: string[] = [];
  if (lostKeys !== undefined) parts.push(`${keysText(lostKeys)}, which no member has`);
  const [first] = documents?.keys ?? [];
  if (documents !== undefined && first !== undefined) {
    const more = documents.keyCount > 1 ? ` and ${documents.keyCount - 1} more keys of documents` : "";
    parts.push(`${keysText([first.key])} in the document "${first.document}"${more}, which no reachable member has`);
  }
  if (parts.length === 0) return undefined;
  return (
    `the latest backup has everything but the content of ${parts.join(", and of ")}. ` +
    "If you need that content, copy an older backup before it is removed. " +
    `Otherwise write the values again, or delete the keys${documents === undefined ? "" : '; "aspen cluster backup FILE" lists those of documents'}`
  );
}
