/** The findings of `aspen doctor`: those from examining one data directory, and two that the command adds itself. */
import type { DirectoryExamination, Finding } from "@aspenjs/data-directory/fs";
import type { NodeId } from "@aspenjs/ports";

export type DoctorFinding =
  | Finding
  /** The directory does not exist, but other nodes have the node as a member. */
  | { readonly severity: "damage"; readonly kind: "dataMissing"; readonly path: string }
  /** The examination failed, which says nothing about the data. */
  | { readonly severity: "omission"; readonly kind: "examinationFailed"; readonly problem: string };

export interface NodeExamination extends Omit<DirectoryExamination, "findings"> {
  /** The findings about the node, with damage first. */
  readonly findings: readonly DoctorFinding[];
}

/**
 * Turns the error of a failed examination into a result, so that it is reported and the other nodes are still examined.
 */
export function failedExamination(directory: string, error: unknown): NodeExamination {
  const problem = error instanceof Error ? error.message : String(error);
  const findings = [{ severity: "omission", kind: "examinationFailed", problem }] as const;
  return { directory, nodeId: undefined, version: undefined, log: undefined, state: undefined, findings };
}

/** Marks a node as having lost its data if its directory looks unused although another node lists it as a member. */
export function withMissingData<
  Node extends { readonly nodeId: NodeId | undefined; readonly examination: NodeExamination },
>(nodes: readonly Node[]): readonly Node[] {
  const members = new Set(
    nodes.flatMap(({ examination }) => examination.state?.membership.nodes ?? []).map(({ nodeId }) => nodeId),
  );
  return nodes.map((node) => {
    const { examination, nodeId } = node;
    const isNew = examination.findings.some(({ kind }) => kind === "neverStarted");
    if (!isNew || nodeId === undefined || !members.has(nodeId)) return node;
    const findings = [{ severity: "damage", kind: "dataMissing", path: examination.directory }] as const;
    return { ...node, examination: { ...examination, findings } };
  });
}
