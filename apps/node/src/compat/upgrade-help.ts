/** The help of `aspen-node compact --upgrade`. */
export const UPGRADE_HELP = "also upgrade the directory to the newest format, which release 0.1.0 cannot use";
export const UPGRADE_NOTE = "--upgrade moves the log of release 0.1.0 to segment files, unless log-store is lmdb.";
