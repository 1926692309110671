import type { LinkReceiver } from "./session-backend.ts";

export type LinkState =
  | { readonly kind: "created" }
  | { readonly kind: "attached"; readonly receiver: LinkReceiver }
  | { readonly kind: "closed" };

export const LINK_CLOSED: LinkState = { kind: "closed" };

/** How long a closing link gives the peer to read what was written. After that, the link is closed by force. */
export const CLOSE_TIMEOUT_MS = 1_000;
