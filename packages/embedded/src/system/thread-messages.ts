/** The control messages between an application and its node's thread. The client's calls use separate streams. */
import type { MessagePort } from "node:worker_threads";
import type { NodeConfig } from "@aspenjs/cluster";
import { AspenError, type LogFields, type Logger } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import type { CachePart } from "@aspenjs/state-machine/internal/cache";
import type { Backends } from "../backend-options.ts";
import type { CheckedOptions } from "../open-options.ts";

/** The options that decide how a node runs. They can be sent to a thread, and as JSON to another process. */
export interface NodeSettings
  extends Backends, Pick<CheckedOptions, "listen" | "peers" | "announce" | "allowedOrigins" | "handOverMs" | "voter"> {
  readonly secret: string | undefined;
  readonly backups?: CheckedOptions["backups"];
  readonly config: Partial<NodeConfig>;
}

export interface ThreadStart {
  readonly directory: string;
  readonly settings: NodeSettings;
  readonly isShared: boolean;
  readonly isTakeover: boolean;
  readonly hasLogger: boolean;
}

/** The message that a node sends when it can be used. */
export interface Ready extends Pick<ThreadStart, "settings" | "isShared"> {
  readonly kind: "ready";
  readonly nodeId: number;
  readonly warning: string | undefined;
}

export type Progress = Ready | { readonly kind: "waiting"; readonly reason: string };
export type ToThread =
  | { readonly kind: "stop"; readonly spentMs: number }
  | { readonly kind: "stream"; readonly port: MessagePort };
export type FromThread =
  | Progress
  | { readonly kind: "log"; readonly bound: LogFields; readonly line: Parameters<Logger["log"]> }
  | { readonly kind: "warning"; readonly code: string; readonly message: string; readonly detail?: string }
  | { readonly kind: "cache"; readonly part: CachePart }
  | { readonly kind: "failed"; readonly error: SentError }
  | { readonly kind: "stopped"; readonly error: SentError | undefined };

type SentError = Pick<AspenError, "code" | "message" | "retryable" | "details"> & { readonly cause: Cause | undefined };
type Cause = Pick<Error, "name" | "message"> & {
  readonly stack: unknown;
  readonly code: unknown;
  readonly cause: Cause | undefined;
};

/** The address that marks a local socket as a forwarded WebSocket, in the socket's first line. */
export const UPGRADE_ADDRESS = "/upgrade";
export interface UpgradeResponse {
  readonly isAccepted?: boolean;
}

const CAUSES_MAX = 5;

export function asAspenError(cause: unknown): AspenError {
  return cause instanceof AspenError ? cause : new AspenError("internal", String(cause), { retryable: false, cause });
}

/** Converts an error into plain data, because `postMessage` would drop its class and its code. */
export function toSent(error: unknown): SentError {
  const { code, message, retryable, details, cause } = asAspenError(error);
  return { code, message, retryable, details, cause: causeOf(cause, CAUSES_MAX) };
}

function causeOf(error: unknown, depthLeft: number): Cause | undefined {
  if (!isError(error) || depthLeft === 0) return undefined;
  const { name, message, stack, code, cause } = error as NodeJS.ErrnoException;
  return { name, message, stack, code, cause: causeOf(cause, depthLeft - 1) };
}

export function fromSent({ code, message, cause, ...options }: SentError): AspenError {
  const revive = (sent: Cause | undefined): Error | undefined =>
    sent && Object.assign(new Error(sent.message), sent, { cause: revive(sent.cause) });
  return new AspenError(code, message, { ...options, cause: revive(cause) });
}
