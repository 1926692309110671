/** The argument that tells the probe, the child process that checks a log file, to read it without LMDB. */
export const WITHOUT_LMDB = "without-lmdb";
/**
 * The probe's exit code for a damaged file. It cannot be mistaken for those of Node.js itself: 1 to 13, and 128 and
 * more.
 */
export const DAMAGED_EXIT_CODE = 65;
