/**
 * The rotation of the cluster secret: one value in the replicated state names the secret in use and its successor. It
 * holds names of secrets only, from which nothing about the secrets can be learned. SPEC.md, section 4.
 *
 * - settled: one secret is valid.
 * - offered: members store the next secret. Nothing uses it yet.
 * - shared: both secrets are valid, and new tickets are signed with the next one.
 *
 * Finishing the rotation retires the former secret: no node accepts it from then on.
 */
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { readNodeIds } from "../fields/node-identity.ts";
import { enumCell, isStrictlyAscending, readEnum } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import type { Message } from "../operations/field.ts";
import { decodeHex, encodeHex } from "../text/hex.ts";

/** Which secret a cluster uses, and whether it is being replaced. */
export type SecretRotation = SettledSecret | OpenRotation;

/** The state of a cluster whose secret is not being replaced. */
export interface SettledSecret {
  readonly phase: "settled";
  /** The name of the secret in use, as `ClusterSecret.name` returns it: 16 bytes in lower-case hex. */
  readonly current: string;
  /** The names of former secrets, oldest first. */
  readonly retired: readonly string[];
}

/** A replacement of the cluster secret that has begun and not ended. Secrets appear by their names only. */
export interface OpenRotation {
  readonly phase: "offered" | "shared";
  readonly current: string;
  readonly retired: readonly string[];
  readonly next: string;
  /** Nodes that have reported both secrets on their disks, in ascending order. */
  readonly holders: readonly NodeId[];
}

/** The rotation as an administrator sees it. */
export interface SecretRotationStatus {
  readonly rotation: SecretRotation;
  /** Members that have not reported the next secret on their disks. Empty when there is no next secret. */
  readonly missing: readonly NodeId[];
}

/**
 * The steps of a rotation. The index of a step is its number on the wire. The `…Anyway` steps do not wait for members
 * that lack the next secret.
 */
export const ROTATION_STEPS = ["look", "begin", "beginAnyway", "finish", "finishAnyway"] as const;
export type RotationStep = (typeof ROTATION_STEPS)[number];

/** An administrator reads the state of the rotation or takes its next step. */
export interface RotateSecretRequest {
  readonly kind: "rotateSecret";
  readonly step: RotationStep;
  /**
   * The name of the secret to replace, or `undefined` for `look`. It makes a repeated step harmless, because that step
   * names a secret that has already been replaced.
   */
  readonly secretName: string | undefined;
}

export const SECRET_ROTATION_KEY = `${SYSTEM_KEY_PREFIX}secret-rotation`;

const VERSION = 1;
/** The index of a phase is its stored number, so the order must not change. */
const PHASES = ["settled", "offered", "shared"] as const satisfies readonly SecretRotation["phase"][];

export function encodeSecretRotation(rotation: SecretRotation): Uint8Array {
  return encodeRow([VERSION, ...secretRotationCells(rotation)]);
}

/** @throws DecodeError on anything that `encodeSecretRotation` does not write */
export function decodeSecretRotation(bytes: Uint8Array): SecretRotation {
  const row = decodeRow(bytes, protocolLimits.secretRotationBytesMax);
  row.integer("version", VERSION, VERSION);
  const rotation = readSecretRotation(row);
  row.end();
  return rotation;
}

export const ROTATE_SECRET: Message<RotateSecretRequest> = {
  kind: "rotateSecret",
  cells: ({ step, secretName }) => [
    enumCell(ROTATION_STEPS, step),
    secretName === undefined ? null : secretNameCell(secretName),
  ],
  read: (row) => {
    const step = readEnum(row, "step", ROTATION_STEPS);
    const secretName = row.optional((cells) => readSecretName(cells, "secretName"));
    if ((step === "look") !== (secretName === undefined)) throw new DecodeError("every step but look names a secret");
    return { kind: "rotateSecret", step, secretName };
  },
};

export function secretRotationStatusCells({ rotation, missing }: SecretRotationStatus): Row {
  return [secretRotationCells(rotation), nodeIdCells(missing)];
}

/** @throws DecodeError */
export function readSecretRotationStatus(row: RowReader): SecretRotationStatus {
  const cells = row.row("rotation");
  const rotation = readSecretRotation(cells);
  cells.end();
  return { rotation, missing: readAscendingNodeIds(row, "missing") };
}

function secretRotationCells(rotation: SecretRotation): Row {
  assert(rotation.retired.length <= protocolLimits.secretsRetiredMax, "a list of retired secrets fits its bound");
  const settled = [
    enumCell(PHASES, rotation.phase),
    secretNameCell(rotation.current),
    rotation.retired.map(secretNameCell),
  ];
  if (rotation.phase === "settled") return settled;
  return [...settled, secretNameCell(rotation.next), nodeIdCells(rotation.holders)];
}

function readSecretRotation(row: RowReader): SecretRotation {
  const phase = readEnum(row, "phase", PHASES);
  const current = readSecretName(row, "current");
  const retired = row.list("retired", protocolLimits.secretsRetiredMax, (items) => readSecretName(items, "name"));
  if (phase === "settled") return { phase, current, retired };
  return { phase, current, retired, next: readSecretName(row, "next"), holders: readAscendingNodeIds(row, "holders") };
}

function secretNameCell(name: string): Uint8Array {
  const bytes = decodeHex(name);
  assert(bytes?.byteLength === protocolLimits.secretNameBytes, "the name of a secret is 16 bytes in hex");
  return bytes;
}

function readSecretName(row: RowReader, cell: string): string {
  return encodeHex(row.fixedBytes(cell, protocolLimits.secretNameBytes));
}

function nodeIdCells(nodeIds: readonly NodeId[]): Row {
  assert(nodeIds.length <= limits.peersMax && isStrictlyAscending(nodeIds), "node ids fit their bound and ascend");
  return nodeIds;
}

function readAscendingNodeIds(row: RowReader, name: string): readonly NodeId[] {
  const nodeIds = readNodeIds(row, name);
  if (!isStrictlyAscending(nodeIds)) throw new DecodeError(`${name} must ascend`);
  return nodeIds;
}
