import { DecodeError } from "@aspenjs/codec";
import type { TransportStream } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import type { Blake3 } from "../blake3/blake3.ts";
import { hashBytes } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";
import type { ReceivedFrame } from "../store/frame-writer.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";
import { SliceVerifier } from "../tree/slice-verifier.ts";
import { decodeResponse, encodeSliceRequest, selectedGroups, type SliceRequest } from "./wire.ts";

/** Receives the frames of one response, in order. The next frame is not read before the returned promise has settled. */
export type FrameTaker = (frame: ReceivedFrame, byteLength: number) => Promise<void>;

interface WaitingRequest {
  readonly request: SliceRequest;
  readonly take: FrameTaker;
  readonly settled: PromiseWithResolvers<GroupRanges | undefined>;
  /** The state of the response, or `undefined` until its first frame arrives. */
  response: ExpectedResponse | undefined;
}

interface ExpectedResponse {
  readonly byteLength: number;
  readonly verifier: SliceVerifier;
  /** The groups (16 KiB blocks) that the provider has, or `undefined` if it has the whole blob. */
  readonly parts: GroupRanges | undefined;
}

/** One stream to a provider, with several requests under way. Responses are verified as they arrive (WX3 of SPEC.md). */
export class ProviderLink {
  readonly #stream: TransportStream;
  readonly #blake3: Blake3;
  readonly #clock: Clock;
  readonly #waiting: WaitingRequest[] = [];
  #failure: Error | undefined;
  #cancelTimer: CancelTimer | undefined;
  /** When the provider last sent something, or when a request was sent while none was outstanding. */
  #heardAtMs = 0;

  constructor(stream: TransportStream, blake3: Blake3, clock: Clock) {
    this.#stream = stream;
    this.#blake3 = blake3;
    this.#clock = clock;
    void this.#read();
  }

  /**
   * Requests parts of a blob, and passes each verified frame to `take`. Rejects if the provider refuses, which leaves
   * the link usable, or if the link fails.
   * @returns the groups that the provider has, or `undefined` if it has the whole blob
   */
  request(request: SliceRequest, take: FrameTaker): Promise<GroupRanges | undefined> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const settled = Promise.withResolvers<GroupRanges | undefined>();
    if (this.#waiting.length === 0) this.#heardAtMs = this.#clock.nowMs();
    this.#waiting.push({ request, take, settled, response: undefined });
    if (this.#cancelTimer === undefined) this.#expectBytes(limits.silenceMaxMs);
    this.#stream.write(encodeSliceRequest(request)).catch((error: unknown) => this.close(error));
    return settled.promise;
  }

  /** Ends the stream at once. Requests that wait for their response reject with the reason. */
  close(reason: unknown): void {
    if (this.#failure !== undefined) return;
    const failure = isError(reason) ? reason : new AspenError("internal", String(reason));
    this.#failure = failure;
    this.#cancelTimer?.();
    this.#stream.abort(failure);
    for (const { settled } of this.#waiting.splice(0)) settled.reject(failure);
  }

  /** Ends the link when the fetch no longer needs it: gracefully, or at once if requests are still outstanding. */
  release(): void {
    if (this.#failure !== undefined) return;
    const reason = new AspenError("unavailable", "the fetch is over");
    if (this.#waiting.length > 0) return this.close(reason);
    this.#failure = reason;
    this.#cancelTimer?.();
    this.#stream.end().catch(() => {});
  }

  async #read(): Promise<void> {
    try {
      for await (const frame of this.#stream) {
        await this.#onFrame(frame);
        this.#heardAtMs = this.#clock.nowMs();
      }
      this.close(new AspenError("unavailable", "the provider has ended the stream"));
    } catch (error) {
      this.close(
        error instanceof DecodeError ? new AspenError("corrupt", `a malformed response: ${error.message}`) : error,
      );
    }
  }

  async #onFrame(frame: Uint8Array): Promise<void> {
    const waiting = this.#waiting[0];
    if (waiting === undefined) throw new DecodeError("an answer without a request");
    const response = decodeResponse(frame);
    if (response.kind === "refusal") {
      this.#waiting.shift();
      waiting.settled.reject(response.error);
      return;
    }
    const { byteLength } = response;
    if (response.kind === "parts") {
      if (waiting.response !== undefined) throw new DecodeError("the parts of a blob come first");
      waiting.response = this.#expectedResponse(waiting.request, byteLength, response.parts);
      return this.#settleIfComplete(waiting, waiting.response);
    }
    waiting.response ??= this.#expectedResponse(waiting.request, byteLength, undefined);
    if (waiting.response.byteLength !== byteLength) throw new DecodeError("a blob changes its size");
    const verified = waiting.response.verifier.accept(response.slice);
    if (verified === undefined) throw new DecodeError("a frame does not end with a whole group");
    await waiting.take({ ...verified, chunk: frame }, byteLength);
    this.#settleIfComplete(waiting, waiting.response);
  }

  #settleIfComplete({ settled }: WaitingRequest, { verifier, parts }: ExpectedResponse): void {
    if (!verifier.isComplete) return;
    this.#waiting.shift();
    settled.resolve(parts);
  }

  #expectedResponse(request: SliceRequest, byteLength: number, parts: GroupRanges | undefined): ExpectedResponse {
    const requested = selectedGroups(byteLength, request);
    const selected = parts === undefined ? requested : requested.common(parts);
    const verifier = new SliceVerifier(this.#blake3, hashBytes(request.hash), byteLength, selected);
    return { byteLength, verifier, parts };
  }

  /** Sets a timer that closes the link if the provider owes a response and sends nothing for `silenceMaxMs`. */
  #expectBytes(delayMs: number): void {
    this.#cancelTimer = this.#clock.setTimer(delayMs, () => {
      this.#cancelTimer = undefined;
      if (this.#waiting.length === 0) return;
      const leftMs = this.#heardAtMs + limits.silenceMaxMs - this.#clock.nowMs();
      if (leftMs > 0) this.#expectBytes(leftMs);
      else this.close(new AspenError("timeout", `the provider has sent nothing for ${limits.silenceMaxMs} ms`));
    });
  }
}
