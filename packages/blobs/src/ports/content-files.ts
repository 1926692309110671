import type { BlobContent } from "../tree/slice-encoder.ts";
import type { VerifiedFrame } from "../tree/slice-verifier.ts";
import type { BlobPlace, BlobRecord } from "./catalog.ts";

export interface OpenContent extends BlobContent {
  close(): Promise<void>;
}

/** Content that is complete and durable, and belongs to no record yet. */
export interface FinishedContent {
  readonly hash: Uint8Array;
  readonly byteLength: number;
  readonly place: Exclude<BlobPlace, { kind: "partial" }>;
  /** Only for `inline`. */
  readonly content?: Uint8Array;
}

/** Content that is being added. Calls do not overlap. */
export interface StagedContent {
  append(bytes: Uint8Array): Promise<void>;
  finish(): Promise<FinishedContent>;
  /** Removes it. Does nothing after `finish`. */
  discard(): Promise<void>;
}

/** Content that a peer sends, in any order. */
export interface PartialContent extends OpenContent {
  write(frame: VerifiedFrame): Promise<void>;
  sync(): Promise<void>;
}

/** The content that is not in the catalog. Names of files are never used twice, so that no two uses can collide. */
export interface ContentFiles {
  stage(): StagedContent;
  /** Adds a file of this machine without reading it through this process, where the store can do that. */
  stagePath?(path: string, isReferenced: boolean): Promise<FinishedContent>;
  open(record: BlobRecord): Promise<OpenContent>;
  /** Computes the hash tree from the content again. @returns whether the content is intact, and has its tree now */
  rebuildTree?(file: string, hash: string, signal?: AbortSignal): Promise<boolean>;
  createPartial(byteLength: number): Promise<{ readonly file: string; readonly content: PartialContent }>;
  openPartial(file: string, byteLength: number): Promise<PartialContent>;
  remove(file: string): Promise<void>;
  /** Removes what a crash left behind: files that neither the catalog knows nor this process has created. */
  removeOrphans(isKnown: (file: string) => boolean): Promise<number>;
  close(): Promise<void>;
}
