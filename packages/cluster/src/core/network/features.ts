/**
 * The feature of encrypted session numbers, which only tickets for the same keys can use; see
 * `features/keys/session-numbers.ts`.
 */
const SESSION_NUMBERS = "sessionNumbers";

/** The feature of documents, which members replicate among themselves; see `content/documents/sync`. */
export const DOCUMENTS = "documents";

/** The node responds with `fetchContent`; see `membership/changes/member-content.ts`. */
export const FETCHES_CONTENT = "fetchesContent";

/**
 * A feature that a node lists to a client if it has so many clients that each should connect to the other members in
 * advance.
 */
export const MANY_CLIENTS = "manyClients";

/**
 * The features that this node always lists, and that other members may lack. A node that stores large values or
 * documents adds `LARGE_VALUES` or `DOCUMENTS`.
 */
export const FEATURES: readonly string[] = [SESSION_NUMBERS];
