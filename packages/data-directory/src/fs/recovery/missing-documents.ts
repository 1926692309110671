import { join } from "node:path";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { isPresent } from "@aspenjs/runtime/internal/fs";

export interface RecoveredDocuments {
  readonly documentCount: number;
  /** Names of documents without a copy here: they are empty, or their content is on other nodes only. */
  readonly missingDocuments: readonly string[];
}

/** @param directory of the copies of documents */
export async function findDocuments(
  directory: string,
  documents: readonly CatalogedDocument[],
): Promise<RecoveredDocuments> {
  const missingDocuments: string[] = [];
  for (const { name, documentId } of documents) {
    if (!(await isPresent(join(directory, `${documentId}.sqlite`)))) missingDocuments.push(name);
  }
  return { documentCount: documents.length, missingDocuments };
}
