/** Identifies the blob that holds the content of a large value. */
export interface ValueBlob {
  /** The BLAKE3 hash of the content, in 64 lower-case hexadecimal digits. */
  readonly hash: string;
  readonly byteLength: number;
  /**
   * `sequence` means that the content is a list of hashes of further blobs, which belong to it. Directories are stored
   * this way.
   */
  readonly format?: "sequence";
}
