/**
 * An object with its own members, and with the listed ones of the target. These are read from the target at each use.
 * Optional members that are not listed stay hidden.
 */
export function decorate<Target, Name extends keyof Target, Own extends object>(
  target: Target,
  names: readonly Name[],
  own: Own,
): Pick<Target, Name> & Own {
  for (const name of names) {
    const member = target[name];
    if (typeof member === "function") Object.assign(own, { [name]: member.bind(target) as unknown });
    else Object.defineProperty(own, name, { get: () => target[name] });
  }
  return own as Pick<Target, Name> & Own;
}

/** What a state machine answers at once, from memory. */
export const INSTANT_READS = [
  ...(["appliedState", "damage", "fault", "revision", "logTimeMs", "firstRevision", "latestSnapshot"] as const),
  ...(["get", "scan", "lease", "leases", "leasesDueBy", "keyLeasesDueBy", "leaseKeys"] as const),
  ...(["changesFrom", "hasExpiryIndex"] as const),
];
