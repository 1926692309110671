import { formatCount, formatDuration } from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import type { Report } from "../../../output/report.ts";
import { itemTable, right } from "../../../output/table.ts";

/** The comparison of one node's data with the written data. */
export interface NodeComparison {
  readonly nodeId: NodeId;
  readonly role: string;
  readonly wasKilled: boolean;
  readonly keys: number;
  readonly differences: number;
  readonly readMs: number;
}

export interface SelfTestResult {
  readonly keysWritten: number;
  readonly keysPerSecond: number;
  readonly killedNode: NodeId;
  readonly failoverGapMs: number;
  readonly nodes: readonly NodeComparison[];
}

export function hasPassed({ nodes, keysWritten }: SelfTestResult): boolean {
  return nodes.length > 0 && nodes.every((node) => isEqual(node, keysWritten));
}

export function selfTestReport(result: SelfTestResult): Report {
  const { keysWritten, keysPerSecond, killedNode, failoverGapMs, nodes } = result;
  const lines = nodes.map((node) => ({
    nodeId: String(node.nodeId),
    keys: node.keys,
    equal: isEqual(node, keysWritten),
    differences: node.differences,
    role: node.role,
    wasKilled: node.wasKilled,
    readMs: Math.round(node.readMs),
  }));
  return {
    json: {
      keysWritten,
      importKeysPerSecond: Math.round(keysPerSecond),
      killedNode: String(killedNode),
      failoverGapMs: Math.round(failoverGapMs),
      nodes: lines,
    },
    jsonLines: lines,
    table: (view) => {
      const { style } = view;
      const table = itemTable(lines, view, {
        NODE: ({ nodeId }) => nodeId,
        KEYS: right(({ keys }) => formatCount(keys)),
        EQUAL: ({ equal }) => (equal ? style.good("yes") : style.bad("NO")),
        STATE: ({ role, wasKilled }) => (wasKilled ? `${role}, was killed` : role),
        TIME: right(({ readMs }) => formatDuration(readMs)),
      });
      const written = `${formatCount(keysWritten)} keys written, ${formatCount(keysPerSecond)}/s`;
      const verdict = hasPassed(result) ? style.good("all equal") : style.bad("DIFFERENCES");
      return `${table}\n\n${written}; failover gap ${Math.round(failoverGapMs)} ms; ${verdict}`;
    },
    raw: () => `${hasPassed(result) ? "ok" : "failed"}\n`,
  };
}

function isEqual({ keys, differences }: NodeComparison, keysWritten: number): boolean {
  return differences === 0 && keys === keysWritten;
}
