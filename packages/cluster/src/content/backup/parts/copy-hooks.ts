import type { ValueBlob } from "@aspenjs/ports";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";

/** Lets an automatic backup follow the copying of its documents. */
export interface CopyHooks {
  /** Called when this node has the changes of the other members, and before it copies the first document. */
  readonly onGathered?: () => Promise<void>;
  /** Lets the backup go on without a document whose replica cannot be read. The backup then has it as an empty one. */
  readonly onUnreadable?: (document: CatalogedDocument) => void;
  /** Called with the large values of the backup, after its documents are copied and before its first byte. */
  readonly onCopied?: (blobs: readonly ValueBlob[]) => Promise<void>;
}
