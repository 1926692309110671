/**
 * All error codes. They are stable across releases and languages, and are sent as text. docs/reference/errors.md is
 * generated from the comments below, in which "Write:" says whether a failed write took effect.
 */
export const ERROR_CODES = [
  /** An argument, option or setting is wrong. Write: not applied. Correct what the message names. */
  "invalid_request",
  /** A key exceeds its limit. Write: not applied. Shorten the key, or use a hash of it. */
  "key_too_large",
  /**
   * A value, or the large values of one result, exceed a limit. Write: not applied. Use `putStream` and `getStream`, or
   * split the value.
   */
  "value_too_large",
  /**
   * A command, or the result of a command or query, has too many items or bytes. Write: not applied. Split the call, or
   * ask for less.
   */
  "batch_too_large",
  /**
   * The lease, blob, document or member does not exist. For `get`, an absent key is no error. Write: not applied. Check
   * the name. Replace a lease that has ended with a new one.
   */
  "not_found",
  /**
   * The call contradicts the current state: a name or directory is taken, an update has lost too many races, or a restore
   * has made the cluster read-only. Write: not applied. Read the state again, and decide whether to repeat the call.
   */
  "conflict",
  /**
   * The nodes do not belong to a cluster yet. Write: not applied. Start all nodes of `peers`, or run `aspen cluster
   * init`.
   */
  "not_initialized",
  /**
   * The node belongs to a cluster already. Write: not applied. Use that cluster. A node with another, empty
   * directory can bootstrap a new cluster, without this data.
   */
  "already_initialized",
  /**
   * The call needs the leader, and has reached another node. Write: not applied. Connect without `endpoint`, so that
   * the client follows the leader.
   */
  "not_leader",
  /**
   * No node can be reached, or the nodes have no leader. Write: may have been applied. Retry later. `aspen health
   * --cluster` shows which members are missing.
   */
  "unavailable",
  /**
   * The deadline has passed, or the caller has aborted the call. Write: may have been applied. The message says how the
   * last attempt ended. Find out whether the write took effect before you repeat it.
   */
  "timeout",
  /**
   * There are too many calls, clients, watches or leases, or a node has reached its disk reserve or quota. Write: may
   * have been applied. Retry after a pause if `retryable` is true. Otherwise free or raise what the message names.
   */
  "resource_exhausted",
  /**
   * The history no longer has the revision at which a watch or read should start. Write: none. Read the current keys,
   * and watch from their revision. A mirror does this by itself.
   */
  "compacted",
  /**
   * A running watch, subscription or scan has fallen behind what the cluster keeps. Write: none. Read the current state
   * and start again. Move slow work out of the loop.
   */
  "lagged",
  /**
   * No node's log has the entry at which a log subscription should start. Write: none. Read the current state, and
   * subscribe from `details.firstIndex` or later.
   */
  "index_not_available",
  /**
   * The ticket is invalid, expired, revoked or for another cluster, or the secret is wrong. Write: not applied. Connect
   * with a new ticket, or give all nodes the same secret.
   */
  "unauthorized",
  /**
   * The ticket does not allow this call or key, or the origin of the page is not allowed. Write: not applied. Use a
   * ticket with more access, or add the origin to `allowed-origins`.
   */
  "forbidden",
  /**
   * This release, platform or codec cannot handle the call or the stored data. Write: not applied. Upgrade the members
   * that the message names, or use a codec that fits the value.
   */
  "unsupported",
  /**
   * Stored data is damaged or lost. Write: may have been applied. Run `aspen health --cluster`, or `aspen doctor` for a
   * stopped node, and follow its remedy.
   */
  "corrupt",
  /**
   * A write did not fit on the disk, or into the storage of a page. Write: may have been applied. Free some space, and
   * start the node again if it has stopped.
   */
  "disk_full",
  /**
   * The client or the node is closing, or is closed. Write: may have been applied. Await your calls before `close`, or
   * use a new client.
   */
  "shutting_down",
  /**
   * A disk or the system has failed, or Aspen has a bug. Write: may have been applied. Read the log of the node. If it
   * shows no such failure, report the bug.
   */
  "internal",
] as const;

/** Why a call was refused. Codes are stable between releases, so match on them and not on messages. */
export type ErrorCode = (typeof ERROR_CODES)[number];

/** Codes after which the same call may succeed later. */
const RETRYABLE: ReadonlySet<ErrorCode> = new Set([
  "not_initialized",
  "not_leader",
  "unavailable",
  "timeout",
  "resource_exhausted",
  "shutting_down",
]);

/** Whether a call that failed with this code may succeed if it is simply made again. */
export function isRetryable(code: ErrorCode): boolean {
  return RETRYABLE.has(code);
}
