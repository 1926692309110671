import { limits, SYSTEM_KEY_PREFIX, type NodeId } from "@aspenjs/api";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { ID, list } from "../operations/field.ts";

/** The nodes that the leader adds, promotes and removes automatically, without an operator. See SPEC.md, section 6. */
export interface Roster {
  readonly members: readonly NodeId[];
  /**
   * Nodes that may join although they already have a log, because no operator has removed them. The newest comes last.
   */
  readonly invited: readonly NodeId[];
}

export const ROSTER_KEY = `${SYSTEM_KEY_PREFIX}roster`;
/** The system key whose value, a random number, tells this cluster from others that have the same secret. */
export const FOUNDING_ID_KEY = `${SYSTEM_KEY_PREFIX}founding`;

const VERSION = 1;
const INVITED_MAX = 1_000;

export function encodeRoster({ members, invited }: Roster): Uint8Array {
  return encodeRow([VERSION, members, invited.slice(-INVITED_MAX)]);
}

/** @throws DecodeError on anything that `encodeRoster` does not write */
export function decodeRoster(bytes: Uint8Array): Roster {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const members = list(limits.peersMax, ID).read(row, "members");
  const invited = list(INVITED_MAX, ID).read(row, "invited");
  row.end();
  return { members, invited };
}
