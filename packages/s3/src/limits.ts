/** S3 wants at least 5 MiB in each part but the last. Parts cannot grow with the file, because R2 wants them equal. */
export const PART_BYTES = 8 * 1024 * 1024;
/** S3 accepts no more parts in one upload. */
export const PARTS_MAX = 10_000;
/** A connection on which no byte moves for this long counts as stalled. */
export const SILENCE_MS_MAX = 20_000;
/** How often the SDK tries a request, unless `AWS_MAX_ATTEMPTS` is set. */
export const ATTEMPTS_MAX = 5;
/** A download fails when this many answers in a row break off without a new byte. */
export const EMPTY_ANSWERS_MAX = 3;
/** This ends a request that hangs outside its connection, for example in a program that provides credentials. */
export const REQUEST_MS_MAX = 600_000;
/** The time for aborting a failed upload. It is short, because a node that stops waits for it. */
export const ABORT_MS_MAX = 2000;
