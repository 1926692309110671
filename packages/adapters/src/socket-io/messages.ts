/**
 * What servers and emitters tell each other. Each namespace of Socket.IO is a topic, and its messages are those of
 * `socket.io-adapter` with `serverId` in place of `uid`.
 */
import type { ClientNamespace } from "@aspenjs/coordination";
import { text } from "@aspenjs/store-kit";
import type { MessageType } from "socket.io-adapter";
import { keyOf } from "../items.ts";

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
  /** The id under which the sending server is registered. Emitters have none. */
  readonly serverId?: string;
}

export function publishText(keys: ClientNamespace, namespaceName: string, messageText: string): Promise<void> {
  return keys.topic(keyOf(namespaceName), { codec: text() }).publish(messageText);
}
