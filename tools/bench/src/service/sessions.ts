/** The many keys of a service of real size. Their names are hashes, so they arrive in no order, as in a real service. */
import { hash } from "node:crypto";
import type { AspenClient } from "@aspenjs/client";
import { inBatches } from "../harness/callers.ts";

export const SESSION_PREFIX = "sessions/";
export const SESSION = "s".repeat(400);
/** This is long enough for filled directories to be used again on later days. */
export const SESSION_TTL_MS = 365 * 86_400_000;

const FILLING = { size: 1_000, callers: 4 };
const FILLING_DEADLINE_MS = 120_000;

export function hashedKey(prefix: string, position: number): string {
  return prefix + hash("md5", String(position));
}

/**
 * Writes keys of the size of a session, in large transactions.
 * @param ttlMsNow is asked for each transaction, just before it is sent
 * @returns the longest time that a transaction has taken, in milliseconds
 */
export async function fillHashed(
  aspen: AspenClient,
  { prefix, count }: { readonly prefix: string; readonly count: number },
  ttlMsNow: () => number,
): Promise<number> {
  const value = new TextEncoder().encode(SESSION);
  let slowestMs = 0;
  await inBatches({ count, ...FILLING }, async (positions) => {
    const [startMs, ttlMs] = [performance.now(), ttlMsNow()];
    const success = positions.map((each) => ({ kind: "set", key: hashedKey(prefix, each), value, ttlMs }) as const);
    const command = { kind: "transaction", compares: [], success, failure: [] } as const;
    await aspen.store.write(command, { deadlineMs: FILLING_DEADLINE_MS });
    slowestMs = Math.max(slowestMs, performance.now() - startMs);
  });
  return slowestMs;
}

export async function fillSessions(aspen: AspenClient, count: number): Promise<void> {
  await fillHashed(aspen, { prefix: SESSION_PREFIX, count }, () => SESSION_TTL_MS);
}
