import { WRITE_LEVELS } from "@aspenjs/kv/internal";

/**
 * From write level 1 on, the table holds this many times `sessionsMax` sessions. That is room for the clients of
 * several nodes, and for the sessions that crashed clients leave behind.
 */
const SESSIONS_GROWTH = 5;

/**
 * Returns how many sessions the table holds at a write level. Releases 0.1.0 and 0.2.0 held only `sessionsMax`
 * sessions, at level 0. A replica that applies their log entries today must end the same sessions as they did, so the
 * replicated level chooses the rule, and no migration can remove it.
 */
export function sessionsMaxAt(writeLevel: number, sessionsMax: number): number {
  return writeLevel === WRITE_LEVELS.first ? sessionsMax : sessionsMax * SESSIONS_GROWTH;
}
