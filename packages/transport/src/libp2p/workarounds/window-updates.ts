/**
 * libp2p's Yamux answers every data frame with a window update, which is an encrypted message of its own. That costs
 * about as much CPU time as the data frame. The protocol does not require it, so this workaround sends one window
 * update for every `GRANT_BYTES`. Streams of other muxers are left as they are.
 */
import { YamuxStream } from "@libp2p/yamux/stream";
import type { Stream } from "@libp2p/interface";

/**
 * A window update is sent after this many received bytes. It is half of the smallest window that Yamux allows, so that
 * the window of a steady sender never closes.
 */
const GRANT_BYTES = 128 * 1_024;

export function reduceWindowUpdates(stream: Stream): void {
  if (!(stream instanceof YamuxStream)) return;
  const sendWindowUpdate = stream.sendWindowUpdate.bind(stream);
  let receivedBytes = 0;
  stream.addEventListener("message", (event) => {
    receivedBytes += event.data.byteLength;
  });
  stream.sendWindowUpdate = () => {
    if (receivedBytes < GRANT_BYTES) return;
    receivedBytes = 0;
    sendWindowUpdate();
  };
}
