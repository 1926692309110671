/** The periods by which copies become ready and leave, besides those of the public `limits`. */
export const timing = {
  /** A copy has caught up when one pass over the large values and documents takes less than this. */
  shortFetchMs: 2_000,
  /** How long a node of another cluster is still reported after its last answer. */
  strangerMemoryMs: 30_000,
  /** How often a copy without a list asks the peers that discovery has found, while it is not ready. */
  searchPeriodMs: 1_000,
  /** Discovery has found all copies that run when it has found no further one for this time. mDNS answers within about a second. */
  searchSettleMs: 3_000,
  /** How long a peer that discovery has found, and that does not answer, holds up a first start. */
  searchPatienceMs: 10_000,
  /** A new leader has heard from every copy that runs after this time. */
  rollCallMs: 2_000,
  /** How often a copy that closes asks the leader and the other members again. */
  departurePollMs: 100,
  /** How long a voter waits for the other copies to close too, before it offers its vote. */
  voteDeferralMs: 1_000,
  /** The same if most voters close. */
  majorityDeferralMs: 3_000,
  /** The last part of `departureMs`, in which a node finds out what only its disk has. */
  censusMs: 1_000,
} as const;
