/** The names of files of documents. BACKUPS.md of `@aspenjs/cluster` describes them. */
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { backupName, backupOfName, FILE_PREFIX, type BackupName } from "../destination-files.ts";

/** What the name of a file of documents says. */
export interface DocumentsName {
  readonly seriesId: string;
  /** A restore needs the file if its full backup has this number or a lower one. */
  readonly number: number;
  /** The file has no change that was made after this time. */
  readonly createdMs: number;
  /** Random hex digits for the process that wrote the file. Its later copy of a document has all of its earlier one. */
  readonly writer: string;
  /** Orders the files of one writer. Their times do not, because a clock may be set back. */
  readonly sequence: number;
}

export type NamedDocuments = DocumentsName & { readonly name: string };

/** This prefix and the name of a stored file form a system key, by which a restore notices that the file is missing. */
export const DOCUMENT_FILES_PREFIX = `${SYSTEM_KEY_PREFIX}stored-documents/files/`;

export function documentsName({ seriesId, number, createdMs, writer, sequence }: DocumentsName): string {
  const middle = backupName(seriesId, number, createdMs).slice(FILE_PREFIX.length, -".backup".length);
  return `aspen.${middle}-${writer}-${sequence}.documents`;
}

/** Returns `undefined` for a name that `documentsName` does not make. */
export function documentsOfName(name: string): DocumentsName | undefined {
  const [, middle, writer = "", sequence] = /^aspen\.(.+)-([\da-f]+)-(\d+)\.documents$/.exec(name) ?? [];
  const named = middle === undefined ? undefined : backupOfName(`${FILE_PREFIX}${middle}.backup`);
  if (named === undefined) return undefined;
  return {
    seriesId: named.seriesId,
    number: named.number,
    createdMs: named.createdMs,
    writer,
    sequence: Number(sequence),
  };
}

/** Returns the files of documents among these names that a restore of this backup applies, newest first. */
export function documentsAfter(
  names: readonly string[],
  backup: Pick<BackupName, "seriesId" | "number">,
  atMs = Infinity,
): readonly NamedDocuments[] {
  const later = names.toSorted().flatMap((name) => {
    const file = documentsOfName(name);
    const isLater = file?.seriesId === backup.seriesId && file.number >= backup.number;
    return isLater && file.createdMs <= atMs ? { ...file, name } : [];
  });
  return later.sort((left, right) => right.createdMs - left.createdMs);
}
