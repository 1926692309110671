import { AspenError, limits as apiLimits, type ValueBlob } from "@aspenjs/api";
import type { BlobStore } from "@aspenjs/blobs";
import { asAspenError } from "../../background-faults.ts";
import type { LargeValues } from "../../blobs/large-values.ts";
import type { NodeConfig } from "../../node-config.ts";

export interface LargeContentsDeps {
  readonly largeValues: Pick<LargeValues, "isHere" | "fetch" | "write"> | undefined;
  readonly blobStore: Pick<BlobStore, "add" | "read"> | undefined;
  readonly config: Pick<NodeConfig, "inlineValueBytesMax" | "valueBytesMax">;
}

const RUNNING_MAX = 4;
/** An import has no client ticket: it may read every blob that the document names. */
const ALL_KEYS = { id: "", keyPrefixes: [] };

/** Moves the content of large values, which may take hours. Other keys do not wait for it. */
export class LargeContents {
  readonly #deps: LargeContentsDeps;
  readonly #running = new Set<string>();
  /** Why the last attempt failed. */
  problem: string | undefined;

  constructor(deps: LargeContentsDeps) {
    this.#deps = deps;
  }

  /** Whether nodes take a value of this size that lies outside of the state. */
  isFit(byteLength: number): boolean {
    const { largeValues, config } = this.#deps;
    return largeValues !== undefined && byteLength <= config.valueBytesMax;
  }

  /** Whether the state has a reference in place of a value of this size. */
  isLarge(byteLength: number): boolean {
    const { largeValues, config } = this.#deps;
    return byteLength > (largeValues === undefined ? apiLimits.valueBytesMax : config.inlineValueBytesMax);
  }

  isHere(blob: ValueBlob): boolean {
    return this.#deps.largeValues?.isHere(blob) === true;
  }

  /** Begins to fetch it from other members. */
  fetch(blob: ValueBlob): void {
    this.#start(blob.hash, async () => await this.#deps.largeValues?.fetch(blob));
  }

  /** Begins a write of a key that names the blob. Enough members have the content before that. */
  write(key: string, blob: ValueBlob, write: () => Promise<unknown>): void {
    this.#start(key, async () => await this.#deps.largeValues?.write([blob], ALL_KEYS, write));
  }

  /** @throws AspenError `not_found`, `corrupt` */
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
