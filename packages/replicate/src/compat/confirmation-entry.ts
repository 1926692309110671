/**
 * A confirmation is encoded as an `open` entry that replaces a session with this name. No node has such a session, so
 * release 0.3.0, which knows no confirmations, ignores the entry. As a leader, that release appends a follower's
 * confirmation like any other entry, and writes none of its own.
 */
export const CONFIRMATION = "outcomes/1";
