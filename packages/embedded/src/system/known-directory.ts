/**
 * Remembers the directory in which a client has first reached its node. The client outlives that node if it is lazy or
 * shares the directory, and the next node would create a missing directory, and serve an empty store.
 *
 * Invariant
 * EN3  A client never continues in another directory than its first, even if that one has the same path.
 */
import type { AspenError } from "@aspenjs/runtime";
import { DirectoryGuard, realDirectory } from "@aspenjs/runtime/internal/fs";

export class KnownDirectory {
  /** The path without links, which every later node of this client uses too. */
  readonly path: string;
  readonly #guard: DirectoryGuard;
  #nodeId: number | undefined;

  constructor(directory: string) {
    this.path = realDirectory(directory);
    this.#guard = new DirectoryGuard(this.path);
  }

  findLoss(): AspenError | undefined {
    return this.#guard.findLoss()?.cause;
  }

  /** @throws AspenError `conflict` */
  assertPresent(): void {
    const loss = this.findLoss();
    if (loss !== undefined) throw loss;
  }

  /** @throws AspenError `conflict` if the directory now contains a different node */
  noteReached(nodeId: number): void {
    if (this.#nodeId === undefined) this.#guard.watch(["identity.json", "log"]);
    this.#nodeId ??= nodeId;
    // While no node has its files open, a new directory can get the same inode numbers, which deceives the guard.
    if (nodeId !== this.#nodeId) throw this.#guard.noteLoss().cause;
  }
}
