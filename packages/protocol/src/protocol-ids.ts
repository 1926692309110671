/**
 * The names of all protocols on the wire. Each ends with its version. Any change of a message's layout needs a new
 * version, so that incompatible releases reject each other by name instead of misreading messages (PE3).
 */
export const PROTOCOL_IDS = {
  raft: "/aspen/raft/1",
  snapshot: "/aspen/snapshot/1",
  client: "/aspen/client/1",
  watch: "/aspen/watch/1",
  log: "/aspen/log/2",
  /** The first version of the log stream. A node only tells a client that opens it to upgrade. */
  retiredLog: "/aspen/log/1",
  values: "/aspen/values/1",
  backup: "/aspen/backup/1",
  admission: "/aspen/admission/1",
  cluster: "/aspen/cluster/1",
  space: "/aspen/space/1",
} as const;

export type ProtocolId = (typeof PROTOCOL_IDS)[keyof typeof PROTOCOL_IDS];
