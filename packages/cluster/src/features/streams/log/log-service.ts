import type { LogIndex, PeerId, Transport, TransportStream } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { UPGRADE_CLIENT } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";
import { LogSender, type LogSenderDeps } from "./log-sender.ts";

export interface LogServiceDeps extends Omit<LogSenderDeps, "stream" | "authorize"> {
  readonly transport: Pick<Transport, "handle">;
  readonly authorize: (peerId: PeerId, keyPrefixes: readonly string[]) => readonly string[];
  readonly committedIndex: () => LogIndex;
}

/** Serves the log over `/aspen/log/2`. Any node does, from its own log. */
export function serveLog({ transport, ...deps }: LogServiceDeps): void {
  let subscriberCount = 0;
  const serve = async (stream: TransportStream): Promise<void> => {
    const authorize = (keyPrefixes: readonly string[]) => deps.authorize(stream.peerId, keyPrefixes);
    const sender = new LogSender({ ...deps, stream, authorize });
    if (subscriberCount >= limits.logSubscribersMax) {
      throw new AspenError("resource_exhausted", `a node serves at most ${limits.logSubscribersMax} log subscribers`);
    }
    subscriberCount += 1;
    try {
      await sender.run();
    } finally {
      subscriberCount -= 1;
    }
  };
  transport.handle(PROTOCOL_IDS.log, { onStream: serve });
  transport.handle(PROTOCOL_IDS.retiredLog, {
    onStream: () => Promise.reject(new AspenError("unsupported", UPGRADE_CLIENT)),
  });
}
