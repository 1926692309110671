import {
  assertReplaceable,
  membersOf,
  parseMember,
  parseNodeId,
  replacementStep,
  replaceNode,
  UsageError,
  type Replacement,
} from "@aspenjs/operator/internal";
import { readNodeArgument } from "@aspenjs/operator/internal/fs";
import type { ClusterState, NodeId, NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import type { Report } from "../../../output/report.ts";
import { StepStatus } from "../../../output/status-line.ts";
import { probeCluster } from "../../../probe/cluster-probe.ts";
import { labelOf, readLabels } from "../../../probe/host-names.ts";
import { probeMember } from "../../../probe/node-probe.ts";
import { Interruption, watchForInterruption } from "../../../terminal/interruption.ts";
import { stateReport } from "../state-report.ts";

interface ReplaceOptions {
  readonly nodeFile?: string;
  readonly alive?: boolean;
}

/** The node that replaces the failed voter: the record of a node that joins, or the ID of an existing learner. */
type Successor = NodeRecord | NodeId;

interface Request {
  readonly replacement: Replacement;
  /** The identity and addresses of the new node, or `undefined` if it is already a member. */
  readonly record: NodeRecord | undefined;
  readonly mayBeAlive: boolean;
}

export function clusterReplaceCommand(): AspenCommand {
  return new AspenCommand("replace")
    .summary("replace a failed voter with another node")
    .description(
      "Adds the new node as a learner, waits until it has caught up, then makes it a voter and removes the failed voter in\n" +
        "one change. Rejects a replacement that would cost the quorum. After Ctrl-C or an error, run the same command again\n" +
        "to continue. Large values and changes of documents that only the failed voter has are lost to the cluster.",
    )
    .argument("<failed>", "ID of the failed voter", argParser(parseNodeId))
    .argument("[new]", "a running node as ID=PEERID@ADDRESS, or the ID of a learner", argParser(parseSuccessor))
    .option("--node-file <file>", "the node.json in the data directory of the new node", argParser(parsePath))
    .option("--alive", "replace the voter even if it is running")
    .examples("aspen cluster replace 2 --node-file /var/lib/aspen-4/node.json", [
      "aspen cluster replace 2 4",
      "node 4 is already a learner",
    ])
    .run(async (invocation, failed: NodeId, successor: Successor | undefined, options: ReplaceOptions) => {
      const given = await readSuccessor(successor, options, invocation.host.workingDirectory);
      return replaceAndPrint(invocation, requestOf(failed, given, options.alive === true));
    });
}

function requestOf(failed: NodeId, given: Successor, mayBeAlive: boolean): Request {
  const record = typeof given === "number" ? undefined : given;
  const successor = typeof given === "number" ? given : given.nodeId;
  if (successor !== failed) return { replacement: { failed, successor }, record, mayBeAlive };
  throw new UsageError(
    `node ${failed} cannot replace itself; remove it with "aspen cluster remove", then add it again. ` +
      "Keep its directory: large values and changes of documents that only it has are lost",
  );
}

async function replaceAndPrint(invocation: Invocation, request: Request): Promise<ExitCode> {
  const { host } = invocation;
  using interruption = watchForInterruption(host);
  const status = new StepStatus(host);
  const onStep = (text: string): void => status.show(text);
  try {
    const replacing = checkAndReplace(invocation, request, onStep, interruption.signal);
    await invocation.print(await interruption.guard(replacing).finally(() => status.end()));
    return EXIT_CODES.ok;
  } catch (error) {
    if (!(error instanceof Interruption)) throw error;
    invocation.hint("aspen: interrupted; committed changes remain, run the same command again to continue");
    return EXIT_CODES.failed;
  }
}

function checkAndReplace(
  invocation: Invocation,
  { replacement, record, mayBeAlive }: Request,
  onStep: (text: string) => void,
  signal: AbortSignal,
): Promise<Report> {
  const { host } = invocation;
  const isSuccessorAlive = (state: ClusterState) => isAnswering(invocation, state, replacement.successor);
  return invocation.withClient(async (client) => {
    const { cluster } = client;
    const { names, records } = await readLabels(client);
    const { membership } = await cluster.currentState();
    if (replacementStep(membership, replacement) !== "done") {
      await assertQuorumStays(invocation, replacement, mayBeAlive);
    }
    const state = await replaceNode({ host, cluster, replacement, record, isSuccessorAlive, onStep, signal });
    const nameOf = (nodeId: NodeId): string => labelOf(nodeId, names, [...records, ...state.membership.nodes]);
    return stateReport(
      state,
      names,
      `node ${nameOf(replacement.successor)} is a voter in place of node ${nameOf(replacement.failed)}`,
    );
  });
}

async function assertQuorumStays(invocation: Invocation, replacement: Replacement, mayBeAlive: boolean): Promise<void> {
  const { endpoint, deadlineMs } = invocation.options;
  const ticket = await invocation.findTicket();
  const probe = await probeCluster(invocation.host, { ticket, endpoint, deadlineMs });
  if (probe.kind === "unreachable") {
    throw new AspenError("unavailable", `cannot check which voters answer: ${probe.reason}`);
  }
  assertReplaceable(probe.members, replacement, mayBeAlive);
}

async function isAnswering(invocation: Invocation, state: ClusterState, nodeId: NodeId): Promise<boolean> {
  const member = membersOf(state).find((candidate) => candidate.nodeId === nodeId);
  if (member === undefined) return false;
  const ticket = await invocation.findTicket();
  const probe = await probeMember(invocation.host, member, { ticket, deadlineMs: limits.statusProbeMs });
  return probe.kind === "answered";
}

function parseSuccessor(text: string): Successor {
  return /^\d+$/.test(text) ? parseNodeId(text) : parseMember(text);
}

async function readSuccessor(
  successor: Successor | undefined,
  { nodeFile }: ReplaceOptions,
  workingDirectory: string,
): Promise<Successor> {
  if (typeof successor !== "number") return readNodeArgument(successor, nodeFile, workingDirectory);
  if (nodeFile === undefined) return successor;
  const record = await readNodeArgument(undefined, nodeFile, workingDirectory);
  if (record.nodeId === successor) return record;
  throw new UsageError(`${nodeFile} is the file of node ${record.nodeId}, not of node ${successor}`);
}
