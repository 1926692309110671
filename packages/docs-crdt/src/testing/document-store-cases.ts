import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { DocumentStoreSubject } from "./document-store-subject.ts";
import { documentCases } from "./document-cases.ts";
import { rowCases } from "./row-cases.ts";

/** The acceptance cases that every `SortedStore` must pass. They test its rows directly, and documents stored in it. */
export const documentStoreCases: readonly AcceptanceCase<DocumentStoreSubject>[] = [...rowCases, ...documentCases];
