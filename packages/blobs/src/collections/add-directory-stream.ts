import { throwIfAborted } from "@aspenjs/runtime/internal";
import { A_STORE, ADD_OPTIONS } from "../arguments/store-arguments.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { StagedContent } from "../ports/content-files.ts";
import type { AddedBlob, AddOptions, BlobStore } from "../store/blob-store.ts";
import { PENDING_INLINE_MAX, PendingAdditions } from "../store/pending-additions.ts";
import type { BlobHold } from "../store/protections.ts";
import { assertPiece, piecesOf } from "../store/source-pieces.ts";
import { encodeFiles } from "./collection-names.ts";
import { DirectorySplitter } from "./directory-stream.ts";
import { encodeSequence } from "./hash-sequence.ts";

/** How many files that are too large for the catalog are synced concurrently. Each holds up to 1 MiB of memory. */
const FILES_AT_A_TIME = 32;

/** Adds a directory that arrives as one stream: each file as a blob, and a collection of them. @throws AspenError */
export async function addDirectoryStream(
  store: BlobStore,
  source: AsyncIterable<Uint8Array>,
  options: AddOptions = {},
): Promise<AddedBlob> {
  A_STORE(store, "store");
  ADD_OPTIONS(options, "options");
  const hold = store.hold();
  try {
    return await addWithHold(store, source, options, hold);
  } finally {
    hold.release();
  }
}

async function addWithHold(
  store: BlobStore,
  source: AsyncIterable<Uint8Array>,
  options: AddOptions,
  hold: BlobHold,
): Promise<AddedBlob> {
  const splitter = new DirectorySplitter();
  const hashes: BlobHash[] = [];
  const inline = new PendingAdditions(PENDING_INLINE_MAX);
  const inFiles = new PendingAdditions(FILES_AT_A_TIME);
  const finish = async (content: StagedContent, position: number): Promise<void> => {
    hashes[position] = (await store.addStaged(content, { hold })).hash;
  };
  let staged: StagedContent | undefined;
  let stagedBytes = 0;
  try {
    for await (const piece of piecesOf(source)) {
      throwIfAborted(options.signal);
      assertPiece(piece);
      for (const { position, bytes, isEnd } of splitter.push(piece)) {
        staged ??= store.files.stage();
        await staged.append(bytes);
        stagedBytes += bytes.byteLength;
        if (!isEnd) continue;
        const pending = stagedBytes <= limits.inlineBytesMax ? inline : inFiles;
        const finished = finish(staged, position);
        staged = undefined;
        stagedBytes = 0;
        await pending.add(finished);
      }
    }
    const files = splitter.finish();
    await Promise.all([inline.finish(), inFiles.finish()]);
    const names = await store.add(encodeFiles(files), { hold });
    return await store.add(encodeSequence([names.hash, ...hashes]), { ...options, format: "sequence" });
  } finally {
    await Promise.all([inline.settle(), inFiles.settle()]);
    await staged?.discard();
  }
}
