/**
 * What servers and emitters tell each other. Each namespace of Socket.IO is a topic, and its messages are those of
 * `socket.io-adapter` with one more field.
 */
import type { ClientNamespace } from "@aspenjs/coordination";
import { text } from "@aspenjs/store-kit";
import type { MessageType } from "socket.io-adapter";
import { keyOf } from "../items.ts";

/**
 * The sender id of emitters. `socket.io-adapter` does not count the sender of a message with this `uid` as a server.
 */
export const EMITTER_UID = "emitter";
/** The response of a server that does not have the namespace of a request. */
export const NO_NAMESPACE = "noNamespace";

export interface Content {
  readonly type: MessageType | typeof NO_NAMESPACE;
  readonly data?: {
    readonly requestId?: string;
    readonly [field: string]: unknown;
  };
}

export interface Message extends Content {
  readonly nsp: string;
  readonly uid: string;
  /** The id under which the sending server is registered. Emitters have none; see also `compat/unregistered-servers.ts`. */
  readonly serverId?: string;
}

export function publishText(keys: ClientNamespace, namespaceName: string, messageText: string): Promise<void> {
  return keys.topic(keyOf(namespaceName), { codec: text() }).publish(messageText);
}
