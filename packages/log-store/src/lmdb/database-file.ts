/** The name of the LMDB file in the directory of a log. */
export const DATABASE_FILE = "raft-log.mdb";
