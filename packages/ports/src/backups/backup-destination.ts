/** A file in a backup destination. */
export interface DestinationFile {
  readonly name: string;
  readonly byteLength: number;
}

/**
 * The place where a cluster keeps its automatic backups, such as a directory or a bucket. It is a flat set of files
 * that several machines use at the same time. A name consists of `a-z`, `0-9`, `.` and `-`.
 *
 * A call sees the effect of every call that has ended before it, on any machine. A call ends soon after its signal
 * aborts, and throws the signal's reason. It also ends by itself if the destination stops answering. Other failures are
 * `AspenError`s: `forbidden` for wrong credentials or permissions, `disk_full` if there is no room, and otherwise
 * `unavailable`. A destination never throws `corrupt`, because that code makes a restore fall back to an older backup.
 */
export interface BackupDestination {
  /** Names the destination in messages. It contains no credentials. */
  readonly location: string;
  /** Lists the files whose names begin with the prefix, in any order. It fails if the destination cannot be reached. */
  list(prefix: string, signal: AbortSignal): Promise<readonly DestinationFile[]>;
  /**
   * Yields the content of a file. A transfer that is cut short fails, and never looks like a shorter file. A chunk is
   * valid only until the next one is requested.
   * @throws AspenError `not_found` if the destination answers, and has no such file
   */
  read(name: string, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /**
   * Stores a file durably, and replaces one of the same name. Readers see all of it or none. An error of `content` is
   * thrown as it is. A chunk is valid only until the next one is requested.
   */
  write(name: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  /** Removes a file. It is no error if the file does not exist. */
  remove(name: string, signal: AbortSignal): Promise<void>;
  /** Frees the space of unfinished writes whose names begin with the prefix, such as those of a killed process. */
  removeUnfinished(prefix: string, signal: AbortSignal): Promise<void>;
  /** Closes the connections. No other call follows. */
  close(): Promise<void>;
}
