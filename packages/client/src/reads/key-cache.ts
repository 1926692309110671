import type { GetMultiResult, ReadConsistency, Revision } from "@aspenjs/kv";

/**
 * Answers gets without a request. The node of `open` keeps such a cache in memory that it shares with the application.
 */
export interface KeyCache {
  /**
   * Returns the entries as the node would, or `undefined` if the node must be asked.
   * @param minimum the highest revision and log time that the client has seen
   */
  read(
    keys: readonly string[],
    consistency: ReadConsistency,
    minimum: { readonly revision: Revision; readonly logTimeMs: number },
    borrowsValues: boolean,
  ): Omit<GetMultiResult, "consistency"> | undefined;
  /**
   * The client calls this with the request that it sends right after a miss. A response proves that the node still
   * works.
   */
  noteRequest(response: Promise<unknown>): void;
  /** Returns a promise if the caller must yield to the event loop before it delivers the latest hit. */
  pause(): Promise<void> | undefined;
}
