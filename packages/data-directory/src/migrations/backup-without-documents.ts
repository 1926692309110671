/** The warning for a backup whose catalog lists more documents than the backup contains. */
export const WITHOUT_DOCUMENTS =
  "the backup lacks the content of its documents, which release 0.3.0 left out once a document had a ticket. They are " +
  'empty. If the directory of an old node is left, use "aspen-node recover" on it instead, which first lists what is lost';
