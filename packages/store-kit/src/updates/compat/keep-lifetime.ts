import type { KeyValueEntry } from "@aspenjs/kv";

/**
 * Returns the field that makes a write keep the lifetime of the entry. The field is left out if the entry has no
 * lifetime to keep, so that nodes of earlier releases, which do not know the field, accept the write.
 */
export function keepLifetimeOf({ leaseId }: KeyValueEntry): { keepLifetime?: true } {
  return leaseId === undefined ? {} : { keepLifetime: true };
}
