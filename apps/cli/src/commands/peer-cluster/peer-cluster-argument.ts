import type { DocumentClient } from "@aspenjs/client";
import type { DocumentStatus } from "@aspenjs/kv";
import { documentNameProblem } from "@aspenjs/kv/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";

export const NAME_ARGUMENT = ["<name>", "the name of the peer cluster here", argParser(parseName)] as const;

function parseName(text: string): string {
  const problem = documentNameProblem(text);
  if (problem === undefined) return text;
  throw new UsageError(problem.replace("document", "peer cluster"));
}

/**
 * Returns the status of the document through which the peer cluster's keys are imported.
 * @throws AspenError `not_found` if there is no peer cluster of this name
 */
export async function findPeerCluster(documents: DocumentClient, name: string): Promise<DocumentStatus> {
  const found = (await documents.list({ prefix: name, limit: 1 })).find((document) => document.name === name);
  if (found?.imported !== undefined) return found;
  const reason = found === undefined ? "" : "; it is the name of a document that imports no keys";
  throw new AspenError("not_found", `there is no peer cluster "${name}"${reason}`);
}
