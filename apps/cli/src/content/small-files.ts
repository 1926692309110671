/** A file up to this size is read and written synchronously: the trips to the thread pool would cost more than the I/O. */
export const SMALL_FILE_BYTES_MAX = 65_536;
/**
 * After this many small files, the event loop gets a turn, so that a slow file system cannot time out the connection.
 */
export const SMALL_FILES_PER_TURN = 64;
