import { existsSync, lstatSync, realpathSync } from "node:fs";
import { resolve, sep } from "node:path";
import type { ClusterDocument } from "@aspenjs/client";
import { documentNameProblem } from "@aspenjs/kv/internal";
import { printable, UsageError } from "@aspenjs/operator/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { DocumentReplica } from "./replicas/document-replica.ts";

/** The file extension that tells a replica in a file from the name of a document of the cluster. */
const REPLICA_EXTENSION = ".aspendoc";

export const DOCUMENT_ARGUMENT = [
  "<document>",
  `the name of a document of the cluster, or a copy in a file: a path with a slash, or one that ends in ${REPLICA_EXTENSION}`,
  argParser(parseDocument),
] as const;

export type DocumentArgument =
  | { readonly kind: "cluster"; readonly name: string }
  | { readonly kind: "file"; readonly path: string };

/**
 * Decides whether an argument names a document of the cluster or a replica in a file.
 * @throws UsageError if it is valid as neither
 */
export function parseDocument(text: string): DocumentArgument {
  if (text.startsWith("aspendoc") && text.length > 128) {
    throw new UsageError("this is a ticket; name the document first, as in: aspen doc join notes.aspendoc TICKET");
  }
  if (text.includes("/") || text.includes(sep) || text.endsWith(REPLICA_EXTENSION)) {
    if (!text.includes("\0") && !text.endsWith("/")) return { kind: "file", path: text };
    throw new UsageError(`"${text}" is not the path of a file`);
  }
  const problem = documentNameProblem(text);
  if (problem !== undefined) throw new UsageError(problem);
  return { kind: "cluster", name: text };
}

/**
 * Runs `work` on a document of the cluster, or on a replica in a file, which needs neither a ticket nor a connection.
 */
export async function withDocument<Result>(
  invocation: Invocation,
  document: DocumentArgument,
  work: (document: ClusterDocument) => Promise<Result>,
): Promise<Result> {
  if (document.kind === "cluster") return invocation.withClient(({ documents }) => work(documents.open(document.name)));
  return work(await openReplica(invocation, document));
}

export async function openReplica(
  invocation: Invocation,
  document: { readonly path: string },
): Promise<DocumentReplica> {
  const { DocumentReplica: Replica } = await import("./replicas/document-replica.ts");
  const onNotice = (text: string): void => invocation.hint(`${printable(document.path)}: ${text}`);
  return new Replica(replicaPath(invocation, document), invocation.options.deadlineMs, onNotice);
}

/**
 * Returns the absolute path of a replica's file. A symbolic link is resolved, because the directory of the replica's
 * large values is next to the real file.
 */
export function replicaPath({ host }: Invocation, { path }: { readonly path: string }): string {
  const absolute = resolve(host.workingDirectory, path);
  return existsSync(absolute) && lstatSync(absolute).isSymbolicLink() ? realpathSync.native(absolute) : absolute;
}
