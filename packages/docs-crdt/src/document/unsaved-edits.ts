import type { AspenError } from "@aspenjs/runtime";
import { News } from "./news.ts";

export type SaveState =
  | { readonly kind: "saved" }
  | { readonly kind: "saving" }
  | { readonly kind: "failed"; readonly error: AspenError };

/**
 * Tracks which Yjs providers have edits that are not stored in the replica yet. While one does, the document is not
 * fully synchronized, even if its replicas are equal.
 */
export class UnsavedEdits {
  readonly news = new News();
  readonly #states = new Map<object, SaveState>();

  /** The worst state among all providers: `failed`, then `saving`, then `saved`. */
  get state(): SaveState {
    const states = [...this.#states.values()];
    return states.find(({ kind }) => kind === "failed") ?? states[0] ?? { kind: "saved" };
  }

  note(holder: object, state: SaveState): void {
    if (state.kind === "saved") this.#states.delete(holder);
    else this.#states.set(holder, state);
    this.news.announce();
  }
}
