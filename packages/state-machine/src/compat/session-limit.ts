import { WRITE_LEVELS } from "@aspenjs/kv/internal";

/**
 * From write level 1 on, the table holds this many times `sessionsMax` sessions. That is room for the clients of
 * several nodes, and for the sessions that crashed clients leave behind.
 */
const SESSIONS_GROWTH = 5;

/**
 * Returns how many sessions the table holds at a write level. At level 0, nodes of earlier releases may be members.
 * They hold only `sessionsMax` sessions, and all replicas must end the same ones.
 */
export function sessionsMaxAt(writeLevel: number, sessionsMax: number): number {
  return writeLevel === WRITE_LEVELS.first ? sessionsMax : sessionsMax * SESSIONS_GROWTH;
}
