import type { PeerId } from "@aspenjs/ports";
import type { ErrorCode, Logger } from "@aspenjs/runtime";

/**
 * A message from a worker thread to the child process that runs iroh. The `id` identifies a dial and the link that it
 * opens. It is 0 for `start` and `stop`, and negative for links that peers have opened.
 */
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
