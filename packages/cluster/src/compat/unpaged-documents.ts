import type { DocumentStatus } from "@aspenjs/kv";
import { protocolLimits, type AnswerOfKind } from "@aspenjs/protocol";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

/**
 * Lists all documents in one response, for clients of earlier releases, which cannot request a second page.
 * @throws AspenError `unsupported` if the documents do not fit into one page
 */
export async function listWithoutPages(
  readPage: (request: Omit<RequestByKind["pageDocuments"], "kind">) => Promise<AnswerOfKind<"pageDocuments">>,
): Promise<readonly DocumentStatus[]> {
  const limit = protocolLimits.documentsMax;
  const page = await readPage({ prefix: "", after: "", limit, isWatched: false });
  if (!page.isTruncated) return page.documents;
  throw new AspenError("unsupported", `the cluster has more than ${limit} documents; upgrade this client to list them`);
}
