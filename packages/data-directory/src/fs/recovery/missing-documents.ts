import { join } from "node:path";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { isPresent } from "@aspenjs/runtime/internal/fs";

export interface RecoveredDocuments {
  readonly documentCount: number;
  /**
   * The names of documents of which this node has no replica. They are empty, or their content is only on other nodes.
   */
  readonly missingDocuments: readonly string[];
}

/**
 * Counts the documents, and finds those without a replica here.
 * @param directory the folder of the document replicas
 */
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
