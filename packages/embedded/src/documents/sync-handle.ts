import type { AspenError, Logger, PeerAddress } from "@aspenjs/api";

/**
 * How a copy of a document stands to its peers. `synced` means that a connected peer has all changes of this copy, large
 * values included. Attempts continue while it is `offline` or `failed`, unless the copy itself cannot be used any more.
 */
export type SyncState =
  | { readonly kind: "connecting" | "syncing" | "synced" }
  /** `offline`: no peer can be reached. `failed`: waiting is unlikely to help, and the message says what does. */
  | { readonly kind: "offline" | "failed"; readonly error: AspenError };

/** Where `syncDocument` finds the peers, and where it logs. */
export interface SyncDocumentOptions {
  /** Default: the peers of the document's ticket. */
  readonly peers?: readonly PeerAddress[] | undefined;
  /** Gives a new ticket whenever the copy needs one. Default: the function that `openDocument` got. */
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
