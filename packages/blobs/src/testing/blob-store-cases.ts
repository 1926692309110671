import type { AcceptanceCase } from "@aspenjs/ports/testing";
import type { BlobStoreSubject } from "./blob-store-subject.ts";
import { collectionCases } from "./collection-cases.ts";
import { contentCases } from "./content-cases.ts";
import { protectionCases } from "./protection-cases.ts";
import { receptionCases } from "./reception-cases.ts";

/** The acceptance cases that a `BlobStore` must pass with any backend. Each case opens a store of its own. */
export const blobStoreCases: readonly AcceptanceCase<BlobStoreSubject>[] = [
  ...contentCases,
  ...protectionCases,
  ...collectionCases,
  ...receptionCases,
];
