/** How partitions are divided. Every member computes the same result from the same keys. */

export interface Share {
  /** How many partitions the member should have. */
  readonly quota: number;
  /** The free partitions that this member should take. */
  readonly toClaim: readonly number[];
}

/**
 * Computes the quota of a member, and the free partitions that it should claim. Quotas differ by at most 1, and older
 * members get the larger quotas: three members share 10 partitions as 4, 3 and 3. So a join only lowers the quotas of
 * the other members, a departure only raises them, and no partition moves between members that stay.
 * @param members in the order in which they joined
 * @param owners the owner of each partition, or `undefined` for a free partition
 */
export function shareOf(member: string, members: readonly string[], owners: readonly (string | undefined)[]): Share {
  const counts = new Map<string, number>();
  const free: number[] = [];
  for (const [partition, owner] of owners.entries()) {
    if (owner === undefined) free.push(partition);
    else counts.set(owner, (counts.get(owner) ?? 0) + 1);
  }
  let dealt = 0;
  for (const [rank, other] of members.entries()) {
    const quota = Math.max(0, Math.ceil((owners.length - rank) / members.length));
    const lacking = Math.max(0, quota - (counts.get(other) ?? 0));
    if (other === member) return { quota, toClaim: free.slice(dealt, dealt + lacking) };
    dealt += lacking;
  }
  return { quota: 0, toClaim: [] };
}
