import type { TransportStream } from "@aspenjs/ports";
import { joinFrames } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../../../limits.ts";

export interface FrameOutput {
  readonly stream: TransportStream;
  readonly clock: Pick<Clock, "setTimer">;
  readonly isEnded: () => boolean;
}

/**
 * Resolves when the client has room for the last frame. All streams of a client share a queue: while it is full, the
 * write is tried again. @throws AspenError when the stream has ended
 */
export async function writeFrames(frames: readonly Uint8Array[], output: FrameOutput): Promise<void> {
  const bytes = joinFrames(frames);
  for (let at = 0; at < bytes.byteLength; at += limits.streamChunkBytesMax) {
    await writeChunk(bytes.subarray(at, at + limits.streamChunkBytesMax), output);
  }
}

async function writeChunk(chunk: Uint8Array, { stream, clock, isEnded }: FrameOutput): Promise<void> {
  for (;;) {
    try {
      return await stream.write(chunk);
    } catch (error) {
      const isFull = error instanceof AspenError && error.code === "resource_exhausted";
      if (!isFull || isEnded()) throw error;
      await sleep(clock, limits.streamRetryMs);
    }
  }
}
