import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { isMissingFile } from "@aspenjs/runtime/internal/fs";
import { examineDocument } from "@aspenjs/docs-crdt/sqlite";
import { unreadableFinding, type Finding } from "./finding.ts";

/** The number of document replicas that this node has, and of their entries. */
export interface ExaminedDocuments {
  readonly documentCount: number;
  /** The number of entries (values, deletions and revocations) of all authors. */
  readonly entryCount: number;
}

const EXTENSION = ".sqlite";

export async function examineDocuments(
  directory: string,
  scratchDirectory: string,
  onProgress: (doneCount: number, totalCount: number) => void,
): Promise<{ readonly documents: ExaminedDocuments | undefined; readonly findings: readonly Finding[] }> {
  let names: readonly string[];
  try {
    names = (await readdir(directory)).filter((name) => name.endsWith(EXTENSION)).toSorted();
  } catch (error) {
    if (isMissingFile(error)) return { documents: undefined, findings: [] };
    return { documents: undefined, findings: [unreadableFinding(directory, String(error))] };
  }
  const findings: Finding[] = [];
  let entryCount = 0;
  for (const [position, name] of names.entries()) {
    onProgress(position, names.length);
    const path = join(directory, name);
    const examined = await examineDocument({ path, documentId: name.slice(0, -EXTENSION.length), scratchDirectory });
    if (examined.kind === "intact") entryCount += examined.entryCount;
    else if (examined.kind === "damaged") {
      findings.push({ severity: "damage", kind: "documentDamaged", path, problem: examined.problem });
    } else if (examined.kind === "unreadable") findings.push(unreadableFinding(path, examined.problem));
    else {
      const { neededBytes, availableBytes } = examined;
      findings.push({ severity: "omission", kind: "noRoomForCopy", path, neededBytes, availableBytes });
    }
  }
  return { documents: { documentCount: names.length, entryCount }, findings };
}
