import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import { ID, list } from "../operations/field.ts";

/** The nodes that the leader adds, promotes and removes automatically, without an operator. See SPEC.md, section 6. */
export interface Roster {
  readonly members: readonly NodeId[];
  /**
   * Nodes that may join although they already have a log, because no operator has removed them. The newest comes last.
   */
  readonly invited: readonly NodeId[];
  /** The members and invited nodes that must never get a vote. They need the write level `permanentLearners`. */
  readonly permanentLearners?: readonly NodeId[];
}

export const ROSTER_KEY = `${SYSTEM_KEY_PREFIX}roster`;
/** The system key whose value, a random number, tells this cluster from others that have the same secret. */
export const FOUNDING_ID_KEY = `${SYSTEM_KEY_PREFIX}founding`;

const VERSION = 1;
const INVITED_MAX = 1_000;

export function encodeRoster({ members, invited, permanentLearners = [] }: Roster): Uint8Array {
  const kept = invited.slice(-INVITED_MAX);
  const learners = permanentLearners.filter((nodeId) => members.includes(nodeId) || kept.includes(nodeId));
  return encodeRow([VERSION, members, kept, ...(learners.length > 0 ? [learners] : [])]);
}

/** @throws DecodeError on anything that `encodeRoster` does not write */
export function decodeRoster(bytes: Uint8Array): Roster {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const members = list(limits.peersMax, ID).read(row, "members");
  const invited = list(INVITED_MAX, ID).read(row, "invited");
  if (row.remaining === 0) return { members, invited };
  const permanentLearners = list(limits.peersMax + INVITED_MAX, ID).read(row, "permanentLearners");
  row.end();
  const areListed = permanentLearners.every((nodeId) => members.includes(nodeId) || invited.includes(nodeId));
  if (permanentLearners.length === 0 || !areListed) {
    throw new DecodeError("the permanent learners are not on the roster");
  }
  return { members, invited, permanentLearners };
}
