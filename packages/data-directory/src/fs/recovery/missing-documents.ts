import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/api";
import { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY } from "@aspenjs/protocol/internal";
import { isPresent } from "@aspenjs/runtime/internal/fs";

export interface RecoveredDocuments {
  readonly documentCount: number;
  /** Names of documents whose content is on other nodes only. */
  readonly missingDocuments: readonly string[];
}

/** @param directory of the copies of documents */
export async function findDocuments(directory: string, machine: KeyValueStateMachine): Promise<RecoveredDocuments> {
  const catalog = machine.get(DOCUMENT_CATALOG_KEY);
  const documents = catalog === undefined ? [] : decodeDocumentCatalog(catalog.value).documents;
  const missingDocuments: string[] = [];
  for (const { name, documentId } of documents) {
    if (!(await isPresent(join(directory, `${documentId}.sqlite`)))) missingDocuments.push(name);
  }
  return { documentCount: documents.length, missingDocuments };
}
