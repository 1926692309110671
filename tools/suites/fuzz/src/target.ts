/**
 * The description of one decoder. A target is one file, `test/fuzz/NOUN.fuzz.ts` of the package that owns the
 * decoder, which exports it as `target`; the harness finds such files by their names (README.md).
 */
import type { Canary } from "@aspenjs/canary";
import type { Arbitrary } from "fast-check";

/**
 * What a decoder returns for an input: a value, or the refusal that it documents. Any other error must be thrown, and
 * counts as a finding.
 */
export type Decoded<Value> = { readonly kind: "value"; readonly value: Value } | { readonly kind: "refused" };

export interface FuzzTarget<Value> {
  /** Package and file, such as `raft/message` for `packages/raft/test/fuzz/message.fuzz.ts`. */
  readonly name: string;
  /** What the bytes are, in one line. */
  readonly decodes: string;
  /** Exported decoders of the package that this target runs, by name. */
  readonly covers: readonly string[];
  /** The size limit of one input. */
  readonly frameBytesMax: number;
  /** Lets the decoder allocate `times` its size limit instead of the default of twice, and gives the reason. */
  readonly amplification?: { readonly times: number; readonly reason: string };
  /** Valid inputs, made by the encoders. */
  seeds(): readonly Uint8Array[];
  /**
   * Byte sequences that mean something to the decoder, for mutations to insert. Numbers and CBOR heads are built in.
   */
  readonly dictionary?: readonly Uint8Array[];
  /** Random values that must survive `encode` and `decode`. Needs `encode`. */
  readonly values?: Arbitrary<Value>;
  /** Runs the decoder. It should do nothing else, because its time and allocations are measured. */
  decode(bytes: Uint8Array): Decoded<Value>;
  /**
   * Encodes what `decode` returned.
   * `canonical`: each accepted input equals the encoding of its value.
   * `normal`: several inputs may mean one value; the encoding of that value is stable.
   */
  readonly encode?: { readonly form: "canonical" | "normal"; write(value: Value): Uint8Array };
  /** Further conditions for an accepted input. Throws when one is broken. */
  check?(value: Value, bytes: Uint8Array): void;
  /** Unwraps and rewraps content that is inside a text encoding or a checksum, so that mutations can reach it. */
  readonly inner?: { open(bytes: Uint8Array): Uint8Array | undefined; close(inner: Uint8Array): Uint8Array };
  /** Corrects checksums and lengths after a mutation, so that the decoder gets beyond them. */
  repair?(bytes: Uint8Array): Uint8Array;
  /** Bugs to plant, each of which this target must find. */
  readonly canaries: readonly [Canary, ...Canary[]];
}

/** A target of any value type, for the engine, the command line and tests. */
export type AnyTarget = FuzzTarget<unknown>;

export function defineTarget<Value>(target: FuzzTarget<Value>): FuzzTarget<Value> {
  return target;
}

type ErrorClass = abstract new (...values: never[]) => Error;

/** Adapts a decoder that refuses by throwing. Errors of the given classes count as refusals, and others as crashes. */
export function throwing<Value>(
  decode: (bytes: Uint8Array) => Value,
  ...refusals: readonly ErrorClass[]
): (bytes: Uint8Array) => Decoded<Value> {
  return (bytes) => {
    try {
      return { kind: "value", value: decode(bytes) };
    } catch (error) {
      if (refusals.some((refusal) => error instanceof refusal)) return { kind: "refused" };
      throw error;
    }
  };
}

/** Adapts a decoder that refuses by returning `undefined`. */
export function optional<Value>(
  decode: (bytes: Uint8Array) => Value | undefined,
): (bytes: Uint8Array) => Decoded<Value> {
  return (bytes) => {
    const value = decode(bytes);
    return value === undefined ? { kind: "refused" } : { kind: "value", value };
  };
}

export function bytesOfHex(...texts: readonly string[]): readonly Uint8Array[] {
  return texts.map((text) => Uint8Array.from(Buffer.from(text, "hex")));
}
