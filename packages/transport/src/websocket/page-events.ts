/** The events of a page that concern its connections. A worker has some of them, and Node.js has none. */

/** What the transport reads of the global object. */
export interface PageScope {
  readonly origin?: string;
  readonly navigator?: { readonly onLine?: boolean; readonly connection?: EventSource };
  readonly document?: EventSource & { readonly visibilityState?: string };
  readonly addEventListener?: EventSource["addEventListener"];
  readonly removeEventListener?: EventSource["removeEventListener"];
}

type Listener = (event: { readonly persisted?: boolean }) => void;

interface EventSource {
  addEventListener(type: string, listener: Listener): void;
  removeEventListener(type: string, listener: Listener): void;
}

export type PageEvent =
  /** The device has a network again. */
  | "online"
  /** The network is gone, or is another one. */
  | "networkChanged"
  /** The page is visible again, or runs again after it was frozen or cached. */
  | "woke"
  /** The page is about to enter the back/forward cache. */
  | "cached";

export function globalPageScope(): PageScope {
  return globalThis as unknown as PageScope;
}

/**
 * Calls the listener for each browser event that affects the page's connections.
 * @returns a function that removes the listener
 */
export function onPageEvent(scope: PageScope, listener: (event: PageEvent) => void): () => void {
  const { document, navigator } = scope;
  const listeners: readonly (readonly [Partial<EventSource> | undefined, string, Listener])[] = [
    [scope, "online", () => listener("online")],
    [scope, "offline", () => listener("networkChanged")],
    [navigator?.connection, "change", () => listener("networkChanged")],
    [scope, "pagehide", ({ persisted }) => persisted === true && listener("cached")],
    [scope, "pageshow", ({ persisted }) => persisted === true && listener("woke")],
    [document, "resume", () => listener("woke")],
    [document, "visibilitychange", () => document?.visibilityState === "visible" && listener("woke")],
  ];
  for (const [source, type, handler] of listeners) source?.addEventListener?.(type, handler);
  return () => {
    for (const [source, type, handler] of listeners) source?.removeEventListener?.(type, handler);
  };
}

/**
 * Calls the listener when a dial that has failed is worth another try: the page is online, visible or running again.
 * @returns a function that removes the listener
 */
export function onWake(listener: () => void): () => void {
  return onPageEvent(globalPageScope(), (event) => (event === "online" || event === "woke") && listener());
}
