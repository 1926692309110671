import type { BlobContent } from "../tree/slice-encoder.ts";
import type { VerifiedFrame } from "../tree/slice-verifier.ts";
import type { BlobPlace, BlobRecord } from "./catalog.ts";

export interface OpenContent extends BlobContent {
  close(): Promise<void>;
}

/** Content that is complete and durable, but has no record in the catalog yet. */
export interface FinishedContent {
  readonly hash: Uint8Array;
  readonly byteLength: number;
  readonly place: Exclude<BlobPlace, { kind: "partial" }>;
  /** The content itself, if it is small enough to be stored in the catalog (`place.kind` is `inline`). */
  readonly content?: Uint8Array;
}

/** Receives the content of a blob that is being added. Calls of its methods must not overlap. */
export interface StagedContent {
  append(bytes: Uint8Array): Promise<void>;
  finish(): Promise<FinishedContent>;
  /** Removes the content after a failure, also after `finish`. So it must not be called once a record names the files. */
  discard(): Promise<void>;
}

/** The content of a blob that is being fetched from peers, and is written in any order. */
export interface PartialContent extends OpenContent {
  write(frame: VerifiedFrame): Promise<void>;
  sync(): Promise<void>;
}

/** Stores the content that is too large for the catalog. A file name is never reused, so two users cannot collide. */
export interface ContentFiles {
  stage(): StagedContent;
  /** Adds a file of this machine without reading it through this process, where the store can do that. */
  stagePath?(path: string, isReferenced: boolean): Promise<FinishedContent>;
  open(record: BlobRecord): Promise<OpenContent>;
  /**
   * Computes the hash tree from the content again.
   * @returns true if the content matches the hash, and its tree has been rewritten
   */
  rebuildTree?(file: string, hash: string, signal?: AbortSignal): Promise<boolean>;
  createPartial(byteLength: number): Promise<{ readonly file: string; readonly content: PartialContent }>;
  openPartial(file: string, byteLength: number): Promise<PartialContent>;
  remove(file: string): Promise<void>;
  /** Removes what a crash left behind: files that neither the catalog knows nor this process has created. */
  removeOrphans(isKnown: (file: string) => boolean): Promise<number>;
  close(): Promise<void>;
}
