/** Encodes the subset of WebAssembly's binary format that `four-lanes.ts` needs. */

/** A sequence of encoded WebAssembly instructions, as bytes. */
export type Code = readonly number[];

const VECTOR_PREFIX = 0xfd;
const BLOCK_WITHOUT_RESULT = 0x40;
const TYPE_I32 = 0x7f;
const TYPE_V128 = 0x7b;
const END: Code = [0x0b];
const NO_CODE: Code = [];

/** Instructions on 32-bit numbers. */
export const i32 = {
  value: (value: number): Code => [0x41, ...signed(value)],
  equal: [0x46],
  add: [0x6a],
  subtract: [0x6b],
  multiply: [0x6c],
  or: [0x72],
} as const;

/** Instructions on vectors of four 32-bit numbers. */
export const vector = {
  /** Pushes a constant vector of four numbers, each of which must be below 256. */
  value: (numbers: readonly number[]): Code => [VECTOR_PREFIX, 12, ...numbers.flatMap((number) => [number, 0, 0, 0])],
  /** Takes a number from the stack, and pushes a vector that has it in each lane. */
  splat: simd(17),
  or: simd(80),
  xor: simd(81),
  shiftLeft: simd(171),
  shiftRight: simd(173),
  add: simd(174),
  multiply: simd(181),
  /** Picks 16 bytes of two vectors: 0 to 15 are those of the first, 16 to 31 those of the second. */
  shuffle: (picked: readonly number[]): Code => [VECTOR_PREFIX, 13, ...picked],
  /** Loads a vector from memory, at `offset` plus an address that it takes from the stack. */
  load: (offset: number): Code => [VECTOR_PREFIX, 0, 0, ...unsigned(offset)],
  /** Stores a vector in memory, at `offset` plus an address. It takes the address and the vector from the stack. */
  store: (offset: number): Code => [VECTOR_PREFIX, 11, 0, ...unsigned(offset)],
} as const;

/** Takes two values and a condition from the stack, and leaves the first value if the condition holds. */
export const select: Code = [0x1b];

export const get = (local: number): Code => withOperand(0x20, local);
export const set = (local: number): Code => withOperand(0x21, local);
/** Sets the local and keeps the value on the stack. */
export const tee = (local: number): Code => withOperand(0x22, local);

/** Concatenates code. `flat` and array spreading take ten times as long, which would slow the start of a command. */
export function join(parts: readonly Code[]): Code {
  return NO_CODE.concat(...parts);
}

/** Emits a do-while loop, which repeats the body as long as the body leaves a non-zero number on the stack. */
export function repeat(...body: readonly Code[]): Code {
  return join([[0x03, BLOCK_WITHOUT_RESULT], ...body, [0x0d, 0], END]);
}

export interface ModuleShape {
  readonly parameterCount: number;
  readonly i32Count: number;
  readonly vectorCount: number;
  readonly memoryPages: number;
}

/** Encodes a module that exports its memory as `memory`, and one function without a result as `run`. */
export function moduleOf(code: Code, shape: ModuleShape): Uint8Array<ArrayBuffer> {
  const parameters = Array.from({ length: shape.parameterCount }, () => TYPE_I32);
  const locals = [2, ...unsigned(shape.i32Count), TYPE_I32, ...unsigned(shape.vectorCount), TYPE_V128];
  const body = join([locals, code, END]);
  const sections = [
    section(1, [1, 0x60, ...unsigned(parameters.length), ...parameters, 0]),
    section(3, [1, 0]),
    section(5, [1, 0, ...unsigned(shape.memoryPages)]),
    section(7, [2, ...name("memory"), 2, 0, ...name("run"), 0, 0]),
    section(10, join([[1], unsigned(body.length), body])),
  ];
  return new Uint8Array(join([[0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0], ...sections]));
}

function withOperand(opcode: number, operand: number): Code {
  return operand < 0x80 ? [opcode, operand] : [opcode, ...unsigned(operand)];
}

function simd(number: number): Code {
  return [VECTOR_PREFIX, ...unsigned(number)];
}

function section(id: number, content: readonly number[]): readonly number[] {
  return join([[id], unsigned(content.length), content]);
}

function name(text: string): readonly number[] {
  return [text.length, ...new TextEncoder().encode(text)];
}

/** Encodes a number as unsigned LEB128, WebAssembly's variable-length integer. */
function unsigned(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...unsigned(value >>> 7)];
}

function signed(value: number): readonly number[] {
  const low = value & 0x7f;
  const rest = value >> 7;
  const isLast = (rest === 0 && (low & 0x40) === 0) || (rest === -1 && (low & 0x40) !== 0);
  return isLast ? [low] : [low | 0x80, ...signed(rest)];
}
