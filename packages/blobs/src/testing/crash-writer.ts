import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { equalBytes } from "@aspenjs/runtime/internal";
import { ok } from "@aspenjs/runtime/internal/assertions";
import { GROUP_BYTES, PIECE_BYTES } from "../blake3/blake3.ts";
import type { BlobStore } from "../store/blob-store.ts";
import { sampleContent } from "./sample-content.ts";

/** A message from the writer process to the crash suite. The content of a blob is derived from the name of its tag. */
export type BlobWriterMessage =
  /**
   * The first message, with the tags that the store had when it opened. The writer has verified the content of each.
   */
  | { readonly kind: "opened"; readonly tags: readonly string[] }
  /** `begun` is sent before a tagged blob is added or a tag is deleted, and `added` or `deleted` afterwards. */
  | { readonly kind: "begun" | "added" | "deleted"; readonly tag: string };

const SIZES = [0, 100, GROUP_BYTES + 1, 9 * GROUP_BYTES, PIECE_BYTES + 40_000];

/** How the process that the crash suite kills opens the store and reports its progress. */
export interface BlobCrashWriterOptions {
  /** The random seed, which must be different for each writer of the same store. */
  readonly seed: number;
  readonly open: () => Promise<BlobStore>;
  /** Sends a message to the suite. It must write synchronously, because a kill loses buffered messages. */
  readonly say: (message: BlobWriterMessage) => void;
}

/** Opens the store and verifies its content. Then it adds, deletes and collects garbage until the process is killed. */
export async function runBlobCrashWriter({ seed, open, say }: BlobCrashWriterOptions): Promise<void> {
  const store = await open();
  const tags = store.tags.list().map(({ name }) => name);
  for (const tag of tags) await compareContent(store, tag);
  say({ kind: "opened", tags });
  const random = new SeededRandom(seed);
  for (let number = 1; ; number += 1) {
    if (random.below(3) === 0) await store.collectGarbage();
    const oldest = tags[0];
    if (oldest !== undefined && (tags.length > 12 || random.below(3) === 0)) {
      say({ kind: "begun", tag: oldest });
      await store.tags.delete(oldest);
      tags.shift();
      say({ kind: "deleted", tag: oldest });
    }
    const tag = `${random.pick(SIZES)}/${seed}${number}`;
    say({ kind: "begun", tag });
    await store.add(contentOf(tag), { tag });
    tags.push(tag);
    say({ kind: "added", tag });
  }
}

async function compareContent(store: BlobStore, tag: string): Promise<void> {
  const reference = store.tags.get(tag);
  ok(reference !== undefined, `${tag} is listed`);
  ok(equalBytes(await store.read(reference.hash), contentOf(tag)), `the content of ${tag} is whole`);
}

function contentOf(tag: string): Uint8Array {
  const [byteLength, seed] = tag.split("/").map(Number);
  return sampleContent(byteLength ?? 0, seed ?? 0);
}
