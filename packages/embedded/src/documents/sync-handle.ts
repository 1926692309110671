import type { PeerAddress } from "@aspenjs/ports";
import type { AspenError, Logger } from "@aspenjs/runtime";

/**
 * The sync state of a local replica of a document. `synced` means that a connected peer has all changes of this
 * replica, large values included. Attempts continue while the state is `offline` or `failed`, unless the replica itself
 * cannot be used any more.
 */
export type SyncState =
  | { readonly kind: "connecting" | "syncing" | "synced" }
  /**
   * The state is `offline` if no peer can be reached, and `failed` if waiting is unlikely to help. The error then says
   * what to do.
   */
  | { readonly kind: "offline" | "failed"; readonly error: AspenError };

/** Where `syncDocument` finds the peers, and where it logs. */
export interface SyncDocumentOptions {
  /** The peers to connect to. By default they come from the document's ticket. */
  readonly peers?: readonly PeerAddress[] | undefined;
  /**
   * Returns a new ticket whenever the replica needs one. The default is the function that was given to `openDocument`.
   */
  readonly ticket?: (() => string | Promise<string>) | undefined;
  readonly logger?: Logger | undefined;
}

/** A running synchronization. `subscribe` and `getSnapshot` are bound, and fit `useSyncExternalStore` of React. */
export interface SyncHandle extends AsyncDisposable {
  /** Calls the listener after the state has changed. Returns a function that ends the subscription. */
  readonly subscribe: (listener: () => void) => () => void;
  /** Returns the same object until the state changes. */
  readonly getSnapshot: () => SyncState;
  /**
   * Resolves when the state is `synced`, and waits while it is `offline`.
   * @throws AspenError the error of the state `failed`; `shutting_down` after `close`; `timeout` if the signal is aborted
   */
  whenSynced(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /** Ends the connection without waiting for changes to be sent. The document stays open. */
  close(): Promise<void>;
}
