import type { ErrorCode, Logger, PeerId } from "@aspenjs/api";

/** An id names a call, and the link that it opens. The start has 0, and links that peers open have negative ones. */
export type ToProcess = { readonly id: number } & (
  | { readonly kind: "start"; readonly privateKey: Uint8Array; readonly listen: readonly string[] }
  | { readonly kind: "dial"; readonly address: string; readonly expected: PeerId }
  | { readonly kind: "write"; readonly bytes: Uint8Array }
  | { readonly kind: "attach" | "close" | "stop" }
);

export type FromProcess = { readonly id: number } & (
  | { readonly kind: "failed"; readonly code: ErrorCode; readonly message: string; readonly cause: unknown }
  | { readonly kind: "opened"; readonly peerId: PeerId }
  | { readonly kind: "data"; readonly bytes: Uint8Array; readonly isRelayed: boolean }
  | { readonly kind: "taken"; readonly countBytes: number }
  | { readonly kind: "log"; readonly line: Parameters<Logger["log"]> }
  | { readonly kind: "started" | "closed" }
);
