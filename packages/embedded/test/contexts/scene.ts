/** What a case works with. Several requests play each case at the same time, on one client. */
import { AsyncLocalStorage } from "node:async_hooks";
import type { AspenClient } from "../../src/index.ts";

export const request: AsyncLocalStorage<{ readonly user: string }> = new AsyncLocalStorage();

/** Stands in for a user's function: it notes its context, and returns its first argument. */
export interface Spy {
  <Value>(value: Value): Value;
  (): void;
  /** Resolves at the first call. */
  readonly called: Promise<void>;
}

export interface Scene {
  readonly aspen: AspenClient;
  /** The same in all requests of the case, so that their calls share keys, batches and watches. */
  readonly shared: string;
  /** A name for this request alone. */
  readonly own: string;
  /** A path that does not exist yet. */
  readonly path: string;
  /** Must be called at least once, and only in the context of this request. */
  spy(callback: string): Spy;
}

/** Runs the function in an unrelated request. */
export function elsewhere<Result>(run: () => Result): Result {
  return request.run({ user: "another" }, run);
}

/** As a response does that a stream is piped into. */
export function readElsewhere(pieces: AsyncIterable<Uint8Array> | readonly never[]): Promise<number> {
  return elsewhere(async () => {
    let byteLength = 0;
    for await (const piece of pieces) byteLength += piece.byteLength;
    return byteLength;
  });
}

export function whenAborted(signal: AbortSignal, spy: Spy): Promise<void> {
  signal.addEventListener("abort", spy);
  return spy.called;
}

/** A codec of text, which cannot read the value `bad`. */
export function spiedCodec(encode: Spy | undefined, decode: Spy) {
  return {
    encode: (value: string): Uint8Array => Buffer.from(encode?.(value) ?? value),
    decode(bytes: Uint8Array): string {
      const value = decode(Buffer.from(bytes).toString());
      if (value === "bad") throw new Error("unreadable");
      return value;
    },
  };
}

export const spiedLogger = (spy: Spy) => ({ log: spy, child: (): never => spy(spiedLogger(spy)) as never });
