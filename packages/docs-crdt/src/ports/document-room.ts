/** Limits what a copy stores. Deletions of values that the copy has are always taken, because they make room. */
export interface DocumentRoom {
  /** Rejects if the changes of this copy's author do not fit. `isDeletion`: they add no value. */
  admitWrite(byteLength: number, isDeletion: boolean): Promise<void>;
  /** Throws if the entries of this peer do not fit. The copies are compared again later. */
  admitEntries(byteLength: number, peer: string): void;
}
