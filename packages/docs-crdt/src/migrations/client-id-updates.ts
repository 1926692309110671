/**
 * Returns the span of a Yjs update that a release up to 0.3.0 has written. The key of such an update has the Yjs client
 * id, of up to 10 digits, in place of a session. Its entry may change without growing, so each version of the entry is a
 * session of its own, with one number.
 * @param sessionOfHash the session that is derived from the entry's hash
 */
export function spanOfClientIdUpdate(sessionOfHash: number): { session: number; from: number; before: number } {
  return { session: sessionOfHash, from: 0, before: 1 };
}
