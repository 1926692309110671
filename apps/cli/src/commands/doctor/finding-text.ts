import { formatBytes, formatCount, HEALTH_BOUNDS_DEFAULT, IF_MAJORITY_LOST } from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import { IF_UNRECORDED } from "../../migrations/doctor-advice.ts";
import type { DoctorFinding } from "./node-examination.ts";
import { commandWord } from "../../terminal/command-word.ts";

export interface FindingText {
  readonly problem: string;
  /** What the problem means for the node. */
  readonly meaning: string;
  /** The steps that repair the problem, in order. */
  readonly remedy: readonly string[];
}

export interface FindingContext {
  readonly directory: string;
  readonly nodeId: NodeId | undefined;
  /** Whether this node is the only voter of its cluster, or `undefined` if its membership could not be read. */
  readonly isOnlyVoter: boolean | undefined;
  /** The ID of the process that last ran a node in this directory, from its `node.json`. */
  readonly pid: number | undefined;
  /** Whether `aspen up` starts this node. */
  readonly isRunByUp: boolean;
  /** Whether so many voters have lost their data that the cluster has no quorum, and so cannot replace a node. */
  readonly isMajorityLost: boolean;
  /** Whether the log or the state is in the user's own backend, so that `aspen-node` can neither run nor recover it. */
  readonly hasForeignPart: boolean;
}

type FindingOf<Kind extends DoctorFinding["kind"]> = Extract<DoctorFinding, { readonly kind: Kind }>;
type KindsOf<Severity extends DoctorFinding["severity"]> = Extract<
  DoctorFinding,
  { readonly severity: Severity }
>["kind"];
type Texts = {
  readonly [Kind in DoctorFinding["kind"]]: (finding: FindingOf<Kind>, context: FindingContext) => FindingText;
};

const NO_START = "The node does not start.";
const UNSAFE_VOTES =
  "It may have lost votes and entries that it has acknowledged, so it must not rejoin the cluster with this data.";
const REFUSED_READS =
  "The node refuses reads of the damaged part, which clients then send to other nodes, and serves the rest. " +
  "If it needs the damaged part to start, it does not start.";
const RESTORE_IDENTITY = "restore the file from a copy of this directory, which loses nothing; if there is none:";
const NO_ACTION = ["nothing: the next start repairs it"];

/**
 * The kinds of damage that a cluster's only voter repairs with `aspen-node recover`, because no other node has its
 * data.
 */
const RECOVERED: ReadonlySet<DoctorFinding["kind"]> = new Set([
  "identityMissing",
  "identityDamaged",
  "logMissing",
  "logDamaged",
  "logBehindState",
  "entriesMissing",
  "stateDamaged",
  "blobsDamaged",
  "blobCatalogDamaged",
  "documentDamaged",
]);

const REPAIRED_BY_NODE = [
  "start the node: it fetches the damaged parts from the other members, at once when a client reads them",
];

const DAMAGE: Pick<Texts, KindsOf<"damage">> = {
  secretOpenToOthers: ({ path, mode }) => ({
    problem: `${path} is accessible to other users (mode ${modeText(mode)})`,
    meaning: `${NO_START} Other users may have copied the secret in this file.`,
    remedy: [`chmod 600 ${commandWord(path)}`],
  }),
  identityMissing: ({ path }, context) => ({
    problem: `${path} is missing, but the log and the state exist`,
    meaning: `${NO_START} The key in this file identifies it to the other nodes.`,
    remedy: [RESTORE_IDENTITY, ...rejoinSteps(context)],
  }),
  identityDamaged: ({ problem }, context) => ({
    problem: `the identity is damaged: ${problem}`,
    meaning: `${NO_START} The key in this file identifies it to the other nodes.`,
    remedy: [RESTORE_IDENTITY, ...rejoinSteps(context)],
  }),
  laterVersion: ({ version, versionMax }) => ({
    problem: `the directory has format version ${version}, but this release supports versions up to ${versionMax}`,
    meaning:
      "A later release has written it, and this release refuses to open it. The log and the state were not examined.",
    remedy: ["use the release that has written the directory, or a later one"],
  }),
  logMissing: ({ path }, context) => ({
    problem: `the log in ${path} is missing`,
    meaning: `${NO_START} ${UNSAFE_VOTES}`,
    remedy: rejoinSteps(context),
  }),
  logDamaged: ({ path, problem }, context) => ({
    problem: `the log in ${path} is damaged: ${problem}`,
    meaning: `${NO_START} ${UNSAFE_VOTES}`,
    remedy: rejoinSteps(context),
  }),
  logOfAnotherNode: ({ path }, context) => ({
    problem: `the log in ${path} does not belong to the node in identity.json`,
    meaning: `${NO_START} Directories were swapped, or only a part of this one was restored from a backup.`,
    remedy: ["if directories of stopped nodes were swapped, swap them back; otherwise:", ...rejoinSteps(context)],
  }),
  stateDamaged: ({ path, problem, isRepeatable }, context) => ({
    problem: `the state in ${path} is damaged: ${problem}`,
    meaning: isRepeatable ? `${REFUSED_READS} Its log is complete, so it can rebuild the state.` : REFUSED_READS,
    remedy: isRepeatable
      ? [
          `stop the node, and move ${path} to another place`,
          "start the node: it rebuilds the state from its log, and loses nothing",
        ]
      : rejoinSteps(context),
  }),
  entriesMissing: ({ applied, purged }, context) => ({
    problem: `the log starts after entry ${purged}, but the state ends at entry ${applied}`,
    meaning: `${NO_START} The state was lost or restored from a backup, and the entries in between have been purged.`,
    remedy: rejoinSteps(context),
  }),
  logBehindState: ({ applied, last }, context) => ({
    problem:
      `the state has applied entry ${applied.index} of term ${applied.term}, which is not in the log: ` +
      `the log ends at entry ${last.index} of term ${last.term}`,
    meaning: `${NO_START} The log has lost entries, or was restored from a backup. ${UNSAFE_VOTES}`,
    remedy: rejoinSteps(context),
  }),
  blobsDamaged: ({ path, count, hashes }) => ({
    problem: `${formatCount(count)} ${count === 1 ? "blob" : "blobs"} in ${path} ${count === 1 ? "is" : "are"} damaged: ${hashes.join(", ")}${count > hashes.length ? " and others" : ""}`,
    meaning: "The node starts, and serves everything else. Clients read these blobs from other members that have them.",
    remedy: REPAIRED_BY_NODE,
  }),
  blobCatalogDamaged: ({ path, problem }) => ({
    problem: `the list of the blobs in ${path} cannot be read: ${problem}`,
    meaning: `${NO_START} Its log and its state are not affected.`,
    remedy: refetchSteps(path),
  }),
  documentDamaged: ({ path, problem }) => ({
    problem: `the document in ${path} is damaged: ${problem}`,
    meaning: "The node starts, and serves everything else. Clients can use the document on other members.",
    remedy: [
      `stop the node; move ${path} to another place, with all files that start with this name`,
      "start the node: it fetches the document from the other members",
      "keep the files: changes that only this node had are lost, and without another member the whole document is",
    ],
  }),
  unreadable: ({ path, problem }, context) => ({
    problem: `cannot read ${path}: ${problem}`,
    meaning: "The file may be damaged. If the node cannot read it either, it does not start.",
    remedy: [
      "if permissions are missing, run this command as the user that runs the node; if the disk is failing:",
      ...rejoinSteps(context),
    ],
  }),
  dataMissing: ({ path }, context) => ({
    problem: `${path} is missing, but the other nodes have this node as a member`,
    meaning: "The node has lost its votes and entries, so the cluster refuses it until it is removed and added again.",
    remedy: ["if the directory was moved, move it back; otherwise:", ...rejoinSteps({ ...context, isMissing: true })],
  }),
  diskFull: ({ availableBytes }, { directory }) => ({
    problem:
      `the disk that holds ${directory} has ${formatBytes(availableBytes)} left, ` +
      `and a node needs at least ${formatBytes(HEALTH_BOUNDS_DEFAULT.diskBytesMin)}`,
    meaning: "The node does not start, or stops at a write that does not fit. No acknowledged write is lost.",
    remedy: [
      `free at least ${formatBytes(HEALTH_BOUNDS_DEFAULT.diskBytesMin - availableBytes)} on this disk, but delete nothing in ${directory}`,
      "or stop the node, and move the whole directory to a larger disk",
      "then start the node",
    ],
  }),
};

const OMISSIONS: Pick<Texts, KindsOf<"omission">> = {
  inUse: (_finding, { pid }) => ({
    problem: `a running node uses the directory${pid === undefined ? "" : ` (process ${pid})`}`,
    meaning: "The log and the state of a running node cannot be examined.",
    remedy: ["stop the node, and run this command again"],
  }),
  foreignPart: ({ part }) => ({
    problem: `the ${part} is in a backend of your own, which this command cannot read`,
    meaning: `That is no sign of damage. Only the ${part}, and whether log and state belong together, were left out.`,
    remedy: [
      "check it with the tools of your backend; the node checks at its start that log and state belong together",
    ],
  }),
  upgradeInterrupted: () => ({
    problem: "an upgrade of the directory was interrupted",
    meaning: "The next start completes it.",
    remedy: ["start the node, stop it, and run this command again"],
  }),
  notPermitted: ({ path }) => ({
    problem: `the current user may not read ${path}`,
    meaning: "The directory was not examined.",
    remedy: ["run this command as the user that runs the node"],
  }),
  examinationFailed: ({ problem }) => ({
    problem,
    meaning: "Nothing is known about the data of this node.",
    remedy: ["remove the cause, and run this command again"],
  }),
  noRoomForCopy: ({ path, neededBytes, availableBytes }) => ({
    problem:
      `${path}: the examination needs a copy of ${formatBytes(neededBytes)}, ` +
      `but only ${formatBytes(availableBytes)} are available for temporary files`,
    meaning: "This part of the data was not examined.",
    remedy: ["set TMPDIR to a directory with more space, and run this command again"],
  }),
};

const NOTICES: Pick<Texts, KindsOf<"notice">> = {
  dataOpenToOthers: ({ path, mode }) => ({
    problem: `${path} is accessible to other users (mode ${modeText(mode)})`,
    meaning: "Other users of this machine can read the data of the cluster.",
    remedy: [`chmod go= ${commandWord(path)}`],
  }),
  neverStarted: () => ({
    problem: "no node has used this directory yet",
    meaning: "There is nothing to examine.",
    remedy: ["nothing: the first start creates the data"],
  }),
  stateMissing: ({ path }) => ({
    problem: `the state in ${path} is missing`,
    meaning: "The log is complete, so the node rebuilds the state from it.",
    remedy: NO_ACTION,
  }),
  snapshotJustInstalled: ({ applied }) => ({
    problem: `the node was interrupted while it installed a snapshot up to entry ${applied.index}`,
    meaning: "The state has been replaced, but the log has not. The node continues its log after the snapshot.",
    remedy: NO_ACTION,
  }),
  snapshotInterrupted: ({ paths }) => ({
    problem: `the transfer of a snapshot was interrupted: ${paths.join(", ")}`,
    meaning: "The node resumes the transfer, or removes the files.",
    remedy: NO_ACTION,
  }),
  snapshotDamaged: ({ paths }) => ({
    problem: `a snapshot is damaged: ${paths.join(", ")}`,
    meaning: "It was created for nodes that are far behind, and will not be sent. The state itself is in another file.",
    remedy: ["nothing: the node removes it and creates a new one when needed; but check the disk for errors"],
  }),
  diskNearlyFull: ({ availableBytes, neededBytes }) => ({
    problem: `${formatBytes(availableBytes)} of disk space left`,
    meaning: `If the node falls far behind, it needs ${formatBytes(neededBytes)} to install a snapshot.`,
    remedy: ["free disk space"],
  }),
};

const TEXTS: Texts = { ...DAMAGE, ...OMISSIONS, ...NOTICES };

export function findingText(finding: DoctorFinding, context: FindingContext): FindingText {
  const text = textForNode(finding, context);
  const isAbsent = finding.kind === "logMissing" || (finding.kind === "entriesMissing" && finding.applied === 0);
  return isAbsent && !context.hasForeignPart ? { ...text, meaning: `${text.meaning} ${IF_UNRECORDED}` } : text;
}

function textForNode(finding: DoctorFinding, context: FindingContext): FindingText {
  // The compiler cannot relate the kind of the finding to the parameter of its function.
  const text = TEXTS[finding.kind] as (finding: DoctorFinding, context: FindingContext) => FindingText;
  const general = text(finding, context);
  if (context.isOnlyVoter !== true || context.hasForeignPart || !RECOVERED.has(finding.kind)) return general;
  const meaning = "This is the only voter. It refuses what needs the damaged part, and may not start.";
  return { ...general, meaning, remedy: recoverySteps(context) };
}

function recoverySteps({ directory }: FindingContext): readonly string[] {
  return [
    `aspen-node recover --new-cluster --data-dir ${commandWord(directory)}`,
    "it saves all that is readable, keeps the original files, and lists what is lost before it asks to go on",
  ];
}

/** How a node whose data is unsafe or incomplete rejoins the cluster with an empty directory. */
function rejoinSteps(context: FindingContext & { readonly isMissing?: boolean }): readonly string[] {
  const { directory, nodeId, isOnlyVoter, isRunByUp, isMissing = false } = context;
  if (context.hasForeignPart) return foreignRejoinSteps(context);
  if (isOnlyVoter === true) {
    return [
      `keep ${directory}, and restore a backup into another directory with "aspen-node restore"`,
      "all writes since that backup are lost",
    ];
  }
  if (context.isMajorityLost) return ["keep what is left: the end of this report says how to continue"];
  const id = nodeId ?? "ID";
  return [
    ...(isOnlyVoter === undefined && !isMissing
      ? ["if this is the only node:", ...recoverySteps(context), "otherwise:"]
      : []),
    "large values and changes of documents that only this node had are lost by the next steps",
    `aspen cluster remove ${id}    (while the other nodes run; if it fails, do not go on)`,
    ...(isMissing
      ? []
      : [`stop the node; move ${directory} to another place, and keep it until the cluster is healthy`]),
    isRunByUp
      ? 'stop "aspen up" and start it again: it creates an empty directory'
      : "start the node with an empty directory",
    `aspen cluster add-learner --node-file ${commandWord(`${directory}/node.json`)} --wait`,
    `aspen cluster promote ${id}`,
    // The advice about a lost majority is not needed for "aspen up", because all of its nodes have been examined.
    ...(isRunByUp ? [] : [IF_MAJORITY_LOST]),
  ];
}

/** The steps name both cases, because the newest membership may be in the part that could not be read. */
function foreignRejoinSteps({ directory, nodeId }: FindingContext): readonly string[] {
  return [
    `keep ${directory} and the data of your own backend`,
    `if the other voters have a majority, remove node ${nodeId ?? "ID"} from the cluster, and add a node with an empty directory and an empty backend`,
    "large values and changes of documents that only this node had are then lost",
    'otherwise restore a backup into another directory with "aspen-node restore": all writes since that backup are lost',
  ];
}

/**
 * Returns the steps that repair a damaged blob store: a node that starts without it fetches again every blob that a key
 * refers to.
 */
function refetchSteps(path: string): readonly string[] {
  return [
    `stop the node; move ${path} to another place, and keep it until all blobs are back`,
    "start the node: it fetches its blobs from the other members",
    "large values and blobs that no other member has are lost, except for their files in that place",
    "aspen blob status HASH    (shows which members have a blob)",
  ];
}

function modeText(mode: number): string {
  return mode.toString(8).padStart(3, "0");
}
