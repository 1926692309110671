import type { SyncHandle, SyncState } from "aspen";
import { find } from "./dom.ts";

const LABELS: Record<SyncState["kind"], string> = {
  connecting: "Connecting",
  syncing: "Syncing",
  synced: "Synced",
  offline: "Offline",
  failed: "Not syncing",
};

const problem = find("#problem", HTMLElement);
find("#problem button", HTMLElement).onclick = () => (problem.hidden = true);

/** For a change that was not stored, for example because the storage is full. */
export function showProblem(error: unknown): void {
  find("#problem span", HTMLElement).textContent = error instanceof Error ? error.message : String(error);
  problem.hidden = false;
}

export function showSyncState(sync: SyncHandle): void {
  const badge = find("#sync", HTMLElement);
  const render = (): void => {
    const state = sync.getSnapshot();
    badge.dataset["kind"] = state.kind;
    badge.textContent = LABELS[state.kind];
    badge.title = "error" in state ? state.error.message : "";
    find("#reset", HTMLElement).hidden = state.kind !== "failed";
    if (state.kind === "failed") showProblem(state.error);
  };
  sync.subscribe(render);
  render();
}
