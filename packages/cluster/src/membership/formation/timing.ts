/** The periods by which instances become ready and leave, besides those of the public `limits`. */
export const timing = {
  /** An instance has caught up when one pass over the large values and documents takes less than this. */
  shortFetchMs: 2_000,
  /** How long a node of another cluster is still reported after its last response. */
  strangerMemoryMs: 30_000,
  /** How often an instance without a list asks the peers that discovery has found, while it is not ready. */
  searchPeriodMs: 1_000,
  /**
   * The search counts as complete when discovery has found no further instance for this time. mDNS responds within
   * about a second.
   */
  searchSettleMs: 3_000,
  /** How long a first start waits for a peer that discovery has found, and that does not respond. */
  searchTimeoutMs: 10_000,
  /**
   * How long an initiator waits after its list has led to a further node. A permanent learner that has lost its voters
   * dials the same list at least twice in this period.
   */
  bootstrapDelayMs: 1_000,
  /** A new leader assumes that it has heard from every running instance after this time. */
  rollCallMs: 2_000,
  /** How often an instance that closes asks the leader and the other members again. */
  departurePollMs: 100,
  /** How long a voter waits for the other instances to close too, before it offers its vote. */
  voteDeferralMs: 1_000,
  /** How long a closing voter waits before it offers its vote if most voters are closing. */
  majorityDeferralMs: 3_000,
  /**
   * How long a closing node tries to hand over before it leaves that to a process that shares its directory. The
   * processes of one instance often stop together, and each takeover would start the node in vain.
   */
  takeoverDeferralMs: 2_000,
  /** The last part of a hand-over, which a node keeps free to find out which data only its disk has. */
  censusMs: 1_000,
} as const;
