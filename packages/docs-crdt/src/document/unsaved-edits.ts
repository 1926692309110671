import type { AspenError } from "@aspenjs/api";
import { News } from "./news.ts";

export type SaveState =
  | { readonly kind: "saved" }
  | { readonly kind: "saving" }
  | { readonly kind: "failed"; readonly error: AspenError };

/** Which providers hold edits that the copy does not have. While one does, equal copies do not mean that all is synced. */
export class UnsavedEdits {
  readonly news = new News();
  readonly #states = new Map<object, SaveState>();

  /** The worst state of all providers. */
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
