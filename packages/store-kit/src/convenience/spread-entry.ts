import type { KeyValueEntry, WriteCommand } from "@aspenjs/kv";

/**
 * Lets a swap keep the key's time to live if the caller has spread the key's entry into it, and names no other lifetime.
 * Any other write with `expiry` may create a key, which has no lifetime to keep, so the validation refuses it.
 */
export function withSpreadExpiry<Command extends WriteCommand>(given: Command): Command {
  const command: WriteCommand & Pick<KeyValueEntry, "expiry"> = given;
  if (command.kind !== "compareAndSwap" || command.expiry === undefined || command.expected.kind === "absent") {
    return given;
  }
  const { leaseId, ttlMs, expiresAt, keepLifetime } = command;
  return (leaseId ?? ttlMs ?? expiresAt ?? keepLifetime) === undefined ? { ...given, keepLifetime: true } : given;
}
