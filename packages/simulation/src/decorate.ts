/**
 * Wraps a target: adds the listed members of `target` to the object `own`, and returns that object. Methods are bound
 * to the target, and properties are read from it at each use. Members that are not listed stay hidden.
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

/**
 * The names of the members of a state machine that answer synchronously, so that wrappers can forward them unchanged.
 */
export const INSTANT_READS = [
  ...(["appliedState", "damage", "fault", "revision", "logTimeMs", "firstRevision", "latestSnapshot"] as const),
  ...(["get", "scan", "lease", "savedLease", "leases", "leasesDueBy", "leaseKeys"] as const),
  ...(["firstDeadlines", "changesFrom", "appliesBatches", "scanSystem"] as const),
];
