import type { BlobStore } from "@aspenjs/blobs";
import { limits as apiLimits } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { NodeConfig } from "../../../foundation/node-config.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { LargeValues } from "../../blobs/large-values.ts";

export interface LargeContentsDeps {
  readonly largeValues: Pick<LargeValues, "isHere" | "fetch" | "write"> | undefined;
  readonly blobStore: Pick<BlobStore, "add" | "read"> | undefined;
  readonly config: Pick<NodeConfig, "inlineValueBytesMax" | "valueBytesMax">;
}

const RUNNING_MAX = 4;
/**
 * Stands in for a client ticket, which an import does not have. An import may use every blob that its document
 * references.
 */
const ALL_KEYS = { id: "", keyPrefixes: [] };

/**
 * Fetches and replicates the large values of exports and imports in the background. That may take hours, and other keys
 * do not wait for it.
 */
export class LargeContents {
  readonly #deps: LargeContentsDeps;
  readonly #running = new Set<string>();
  /** Why the last transfer of a large value failed. A success clears it. */
  problem: string | undefined;

  constructor(deps: LargeContentsDeps) {
    this.#deps = deps;
  }

  /** Whether this node can store a value of this size as a blob. */
  isFit(byteLength: number): boolean {
    const { largeValues, config } = this.#deps;
    return largeValues !== undefined && byteLength <= config.valueBytesMax;
  }

  /**
   * Whether a value of this size is too large for the replicated state, which then holds a reference to a blob instead.
   */
  isLarge(byteLength: number): boolean {
    const { largeValues, config } = this.#deps;
    return byteLength > (largeValues === undefined ? apiLimits.valueBytesMax : config.inlineValueBytesMax);
  }

  isHere(blob: ValueBlob): boolean {
    return this.#deps.largeValues?.isHere(blob) === true;
  }

  /** Starts fetching the blob from other members in the background. */
  fetch(blob: ValueBlob): void {
    this.#start(blob.hash, async () => await this.#deps.largeValues?.fetch(blob));
  }

  /**
   * Starts, in the background, the write of a key that references the blob. The blob is first replicated to enough
   * members.
   */
  write(key: string, blob: ValueBlob, write: () => Promise<unknown>): void {
    this.#start(key, async () => await this.#deps.largeValues?.write([blob], ALL_KEYS, write));
  }

  /** Reads a whole blob from this node's store. @throws AspenError `not_found`, `corrupt` */
  async read({ hash }: ValueBlob): Promise<Uint8Array> {
    return await this.#store().read(hash);
  }

  async add(value: Uint8Array): Promise<ValueBlob> {
    const { hash } = await this.#store().add(value);
    return { hash, byteLength: value.byteLength };
  }

  #store(): Pick<BlobStore, "add" | "read"> {
    const { blobStore } = this.#deps;
    if (blobStore !== undefined) return blobStore;
    throw new AspenError("value_too_large", "this node has no store for large values");
  }

  #start(name: string, work: () => Promise<unknown>): void {
    if (this.#running.has(name) || this.#running.size >= RUNNING_MAX) return;
    this.#running.add(name);
    void this.#run(name, work);
  }

  async #run(name: string, work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
      this.problem = undefined;
    } catch (error) {
      this.problem = asAspenError(error).message;
    } finally {
      this.#running.delete(name);
    }
  }
}
