import type { LogIndex, PeerId, Transport, TransportStream } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";
import { LogSender, type LogSenderDeps } from "./log-sender.ts";

export interface LogServiceDeps extends Omit<
  LogSenderDeps,
  "stream" | "authorize" | "knowsLargeValues" | "isEarlierClient" | "knowsBatches"
> {
  readonly transport: Pick<Transport, "handle">;
  readonly authorize: (peerId: PeerId, keyPrefixes: readonly string[]) => readonly string[];
  readonly committedIndex: () => LogIndex;
  readonly knowsLargeValues: (peerId: PeerId) => boolean;
  readonly isEarlierClient?: (peerId: PeerId) => boolean;
}

/** Serves the log over `/aspen/log/1` and `/aspen/log/2`. Any node does, from its own log. */
export function serveLog({ transport, ...deps }: LogServiceDeps): void {
  let subscriberCount = 0;
  const serve = async (stream: TransportStream, knowsBatches: boolean): Promise<void> => {
    const authorize = (keyPrefixes: readonly string[]) => deps.authorize(stream.peerId, keyPrefixes);
    const knowsLargeValues = () => deps.knowsLargeValues(stream.peerId);
    const isEarlierClient = () => deps.isEarlierClient?.(stream.peerId) === true;
    const sender = new LogSender({ ...deps, stream, authorize, knowsLargeValues, isEarlierClient, knowsBatches });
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
  transport.handle(PROTOCOL_IDS.log, { onStream: (stream) => serve(stream, false) });
  transport.handle(PROTOCOL_IDS.logWrites, { onStream: (stream) => serve(stream, true) });
}
