import { describe, expect, test } from "vitest";
import { nodeRecord } from "../../../test/memory-host.ts";
import { PLAIN_STYLE } from "../../output/report.ts";
import { doctorExitCode, doctorReport } from "./doctor-report.ts";
import type { ExaminedNode } from "./examine-nodes.ts";
import {
  failedExamination,
  withMissingData,
  type DoctorFinding as Finding,
  type NodeExamination,
} from "./node-examination.ts";

const VIEW = { style: PLAIN_STYLE, widthMax: undefined };
const LOG_DAMAGED: Finding = { severity: "damage", kind: "logDamaged", path: "/d/log", problem: "entry 7: \u001b[2J" };
const IN_USE: Finding = { severity: "omission", kind: "inUse" };
const DISK_FULL: Finding = { severity: "omission", kind: "diskFull", availableBytes: 4 * 1_048_576 };
const STAGED: Finding = { severity: "notice", kind: "snapshotInterrupted", paths: ["/d/a"] };

function nodeWith(
  findings: readonly Finding[],
  { nodeId = 2, voters = [1, 2, 3], checksum = "aa", index = 9 } = {},
): ExaminedNode {
  const membership = { voters, outgoingVoters: [], learners: [], nodes: voters.map(nodeRecord) };
  const lastApplied = { term: 1, index };
  const examination: NodeExamination = {
    directory: "/d",
    nodeId,
    version: 1,
    log: { purged: { term: 0, index: 0 }, last: lastApplied, committed: 9, term: 1 },
    state: { lastApplied, membership, revision: 5, keyCount: 4_000, byteLength: 1, checksum },
    findings,
  };
  return { directory: "/d", nodeId, examination, pid: 77, isRunByUp: false };
}

describe("the exit code", () => {
  test.each([
    ["0 for healthy nodes", [[], []], 0],
    ["0 for a problem that the next start repairs", [[STAGED]], 0],
    ["3 if a node is running", [[], [IN_USE]], 3],
    ["3 if a disk is full", [[], [DISK_FULL]], 3],
    ["1 for damage, also if a node is running", [[IN_USE], [STAGED, LOG_DAMAGED]], 1],
  ] as const)("%s", (_title, findings, exitCode) => {
    expect(doctorExitCode(findings.map((found) => nodeWith(found)))).toBe(exitCode);
  });

  test("is 1 if nodes at the same entry have different states", () => {
    const first = nodeWith([], { nodeId: 1 });
    const later = nodeWith([], { nodeId: 3, checksum: "cc", index: 10 });
    expect(doctorExitCode([first, later])).toBe(0);
    const nodes = [first, nodeWith([], { checksum: "bb" }), later];
    expect(doctorExitCode(nodes)).toBe(1);
    expect(doctorReport(nodes).table(VIEW)).toContain(
      "damage: node 1 in /d and node 2 in /d have applied the same entries, but their states differ",
    );
  });
});

test("damage is printed with its meaning and remedy, and control characters are escaped", () => {
  expect(doctorReport([nodeWith([LOG_DAMAGED])]).table(VIEW)).toBe(`node 2 in /d: damaged
  log    entries 1 to 9, term 1
  state  at entry 9, revision 5, 4,000 keys
  damage: the log in /d/log is damaged: entry 7: \\u001b[2J
    The node does not start. It may have lost votes and entries that it has acknowledged, so it must not rejoin the cluster with this data.
    What to do:
      large values and changes of documents that only this node had are lost by the next steps
      aspen cluster remove 2    (while the other nodes run; if it fails, do not go on)
      stop the node; move /d to another place, and keep it until the cluster is healthy
      start the node with an empty directory
      aspen cluster add-learner --node-file /d/node.json --wait
      aspen cluster promote 2
      if a majority of the voters is lost for good, see "aspen-node recover --help"; a recovery loses the writes that only they had`);
});

test("when a majority has lost its data, the recovery from the node with most is named, and no replacement", () => {
  const damaged = nodeWith([LOG_DAMAGED]);
  const [first, last] = [1, 3].map((nodeId) => ({ ...nodeWith([], { nodeId }), directory: `/d/${nodeId}` }));
  if (first === undefined || last === undefined) throw new Error("there are two nodes");
  expect(doctorReport([first, damaged, last]).table(VIEW)).not.toContain("recover --new-cluster");
  const missing = { severity: "damage", kind: "dataMissing", path: "/d/1" } as const;
  const lost = { ...first, examination: { ...first.examination, state: undefined, findings: [missing] } };
  const report = doctorReport([lost, damaged, last]);
  const text = report.table(VIEW);
  expect(text).toContain("damage: 2 of 3 voters have lost their data, and 2 with data are needed");
  expect(text).toContain("aspen-node recover --new-cluster --data-dir /d/3");
  expect(text).not.toContain("cluster remove");
  expect(report.json).toMatchObject({ lostMajority: { directory: "/d/3" } });
});

test("a damaged document is fetched again, unless no other node can have it", () => {
  const found: Finding = { severity: "damage", kind: "documentDamaged", path: "/d/documents/a.sqlite", problem: "x" };
  expect(doctorReport([nodeWith([found])]).table(VIEW)).toContain("it fetches the document from the other members");
  expect(doctorReport([nodeWith([found], { voters: [2] })]).table(VIEW)).toContain(
    "aspen-node recover --new-cluster --data-dir /d",
  );
});

test("the only voter is not to be replaced", () => {
  const text = doctorReport([nodeWith([LOG_DAMAGED], { voters: [2] })]).table(VIEW);
  expect(text).toContain("aspen-node recover --new-cluster --data-dir /d");
  expect(text).not.toContain("cluster remove");
});

test("a full disk is not called damage, and the text says how much to free", () => {
  const text = doctorReport([nodeWith([DISK_FULL])]).table(VIEW);
  expect(text).toMatch(/^node 2 in \/d: disk full\n/);
  expect(text).toContain("disk full: the disk that holds /d has 4.0 MiB left, and a node needs at least 64 MiB");
  expect(text).toContain("free at least 60 MiB on this disk, but delete nothing in /d");
});

test("a missing directory is damage if other nodes have its node as a member", () => {
  const present = nodeWith([], { nodeId: 1 });
  const isNew = { ...failedExamination("/3", ""), findings: [{ severity: "notice", kind: "neverStarted" }] as const };
  const missing = { ...present, nodeId: 3, examination: isNew };
  expect(doctorExitCode(withMissingData([missing, { ...missing, nodeId: 4 }]))).toBe(0);
  const nodes = withMissingData([present, missing, { ...missing, nodeId: 4 }]);
  expect(nodes.map(({ examination }) => examination.findings.map(({ kind }) => kind))).toEqual([
    [],
    ["dataMissing"],
    ["neverStarted"],
  ]);
  expect(doctorExitCode(nodes)).toBe(1);
});

test("JSON has the facts and the text; raw has one verdict per line", () => {
  const report = doctorReport([nodeWith([IN_USE])]);
  expect(report.raw()).toBe("/d\tnot examined\n");
  expect(report.json).toMatchObject({
    verdict: "not examined",
    nodes: [{ nodeId: "2", formatVersion: 1, findings: [{ severity: "omission", kind: "inUse" }] }],
    differing: [],
  });
});

test("damaged blobs are fetched again, unless no other node can have them", () => {
  const hash = "0".repeat(64);
  const damaged: Finding = { severity: "damage", kind: "blobsDamaged", path: "/d/blobs", count: 1, hashes: [hash] };
  const text = doctorReport([nodeWith([damaged])]).table(VIEW);
  expect(text).toContain(`damage: 1 blob in /d/blobs is damaged: ${hash}`);
  expect(text).toContain("start the node: it fetches the damaged parts from the other members");
  const alone = doctorReport([nodeWith([damaged], { voters: [2] })]).table(VIEW);
  expect(alone).toContain("aspen-node recover --new-cluster --data-dir /d");
  expect(alone).not.toContain("other members");
});

test("a change of the voters that is only in the log needs the old majority too", () => {
  const node = nodeWith([], { nodeId: 1, voters: [1] });
  const { log } = node.examination;
  const membership = { voters: [1], outgoingVoters: [1, 2], learners: [], nodes: [1, 2].map(nodeRecord) };
  const changing = { ...node, examination: { ...node.examination, log: log && { ...log, membership } } };
  const text = doctorReport([changing, nodeWith([LOG_DAMAGED])]).table(VIEW);
  expect(text).toContain("1 of 2 voters have lost their data, and 2 with data are needed");
});

test.each([[[2]], [[1, 2, 3]]])("no recovery is advised for a node with a foreign part, among voters %j", (voters) => {
  const foreign: Finding = { severity: "omission", kind: "foreignPart", part: "state" };
  const text = doctorReport([nodeWith([LOG_DAMAGED, foreign], { voters })]).table(VIEW);
  expect(text).toContain("keep /d and the data of your own backend");
  expect(text).not.toContain("aspen-node recover");
});
