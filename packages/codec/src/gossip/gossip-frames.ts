/**
 * Works around two ways in which `@libp2p/gossipsub` stops talking to a peer for as long as their connection lasts:
 *
 * - It puts all that it has for a peer into one frame of any size, and forgets a peer whose frame exceeds
 *   `maxInboundDataLength`.
 * - It resets its stream to a peer that is `maxOutboundBufferSize` behind, and opens no other.
 */
import { splitFrame, withoutMessages } from "./frame-split.ts";

/** The parts of gossipsub's `OutboundStream` that are used here. */
interface OutboundStream {
  readonly rawStream?: { readonly writeBufferLength: number; readonly maxWriteBufferLength?: number };
  push(frame: Uint8Array): void;
}

/**
 * Makes a gossipsub service that has not started send frames of at most `frameBytesMax`, and drop the messages for a peer
 * whose buffer is half full. The other half is for subscriptions and control messages, which are never sent again.
 */
export function boundGossipFrames<Service extends object>(service: Service, frameBytesMax: number): Service {
  // Users may install a later version of gossipsub. If it keeps its streams in another way, it is left unchanged.
  if (!("streamsOutbound" in service) || !(service.streamsOutbound instanceof Map)) return service;
  const streams = service.streamsOutbound as Map<string, OutboundStream>;
  const add = streams.set.bind(streams);
  streams.set = (peer, stream) => {
    const push = stream.push.bind(stream);
    stream.push = (whole) => {
      for (const frame of splitFrame(whole, frameBytesMax)) {
        const sent = isBehind(stream) ? withoutMessages(frame) : frame;
        if (sent.byteLength > 0) push(sent);
      }
    };
    return add(peer, stream);
  };
  return service;
}

function isBehind({ rawStream }: OutboundStream): boolean {
  const bytesMax = rawStream?.maxWriteBufferLength;
  return bytesMax !== undefined && (rawStream?.writeBufferLength ?? 0) > bytesMax / 2;
}
