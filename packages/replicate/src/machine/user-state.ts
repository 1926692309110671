import { isDeepStrictEqual, types } from "node:util";
import { crc32 } from "node:zlib";
import { reasonOf } from "@aspenjs/raft/internal";
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { Machine } from "../replicated.ts";
import type { Outcome } from "../wire/snapshot.ts";
import { stateToJson, valueOfJson, valueToJson } from "./json.ts";

export type AnyMachine = Machine<unknown, unknown, unknown>;

/**
 * A serialized state. With the default JSON format it stays text, which saves a conversion to bytes after each command.
 */
type Saved = string | Uint8Array;

/**
 * The state of the user's machine. A command changes it completely or not at all: after a failure, the state is loaded
 * from the last checkpoint and the commands since then are applied again. So only failures pay for the rollback.
 */
export class UserState {
  readonly #machine: AnyMachine;
  #state: unknown;
  #checkpoint: Saved;
  #journal: string[] = [];
  #journalCharacters = 0;
  #isChecked: boolean;

  /** @throws whatever `load` throws */
  constructor(machine: AnyMachine, saved: Uint8Array, isChecked: boolean) {
    this.#machine = machine;
    this.#checkpoint = saved;
    this.#isChecked = isChecked && machine.save === undefined;
    this.#state = load(machine, saved);
  }

  /**
   * Whether the state is serialized after each command, to check that JSON can keep it. A large state is checked only
   * when it is saved.
   */
  get isChecked(): boolean {
    return this.#isChecked;
  }

  /**
   * The checksum of the state if it is small JSON that is serialized after each command anyway. Otherwise it is 0,
   * because serializing for each batch would cost too much.
   */
  get checksum(): number {
    return this.#isChecked ? crc32(this.#checkpoint) : 0;
  }

  get unsavedCharacters(): number {
    return this.#journalCharacters;
  }

  /**
   * Applies a command. If the user's `apply` fails, the state is rolled back and the outcome is `refused`.
   * @throws only if the rollback fails, which means that the machine is not deterministic
   */
  apply(command: string): Outcome {
    try {
      const { state, result } = this.#step(command);
      const text = valueToJson("result", result);
      if (utf8ByteLength(text) > limits.valueBytesMax) {
        throw new RangeError(`the result has more than ${limits.valueBytesMax} bytes`);
      }
      if (this.#isChecked) {
        const json = stateToJson(state);
        this.#isChecked = json.length <= limits.checkedCharactersMax;
        this.#setCheckpoint(json);
        // Continue with the parsed JSON, so that the next command sees the same state whether or not this node has
        // restarted in between.
        this.#state = JSON.parse(json);
      } else {
        this.#journal.push(command);
        this.#journalCharacters += command.length + 1;
        this.#state = state;
      }
      return { kind: "applied", text };
    } catch (cause) {
      this.#rollBack();
      return { kind: "refused", text: reasonOf(cause), cause };
    }
  }

  /** @throws if the state cannot be saved without loss */
  save(): Uint8Array {
    if (this.#journal.length > 0) this.#setCheckpoint(saveChecked(this.#machine, this.#state));
    return bytesOf(this.#checkpoint);
  }

  copy(select: ((state: unknown) => unknown) | undefined): unknown {
    const machine = this.#machine;
    // With a custom format, the copy is made by `save` and `load`, because `structuredClone` would lose the user's
    // classes.
    if (select === undefined && machine.save !== undefined) return load(machine, machine.save(this.#state));
    const part = select === undefined ? this.#state : select(this.#state);
    try {
      return structuredClone(part);
    } catch (cause) {
      const remedy = select === undefined ? "Keep only JSON values in the state" : "Select data, without await";
      throw new AspenError("invalid_request", `the result cannot be copied: ${reasonOf(cause)} ${remedy}`, { cause });
    }
  }

  #rollBack(): void {
    this.#state = load(this.#machine, this.#checkpoint);
    for (const earlier of this.#journal) this.#state = this.#step(earlier).state;
    try {
      this.save();
    } catch {
      // A failure to save is ignored here, because the snapshot that follows every refused command reports it. The next
      // rollback then starts from the same checkpoint.
    }
  }

  #setCheckpoint(saved: Saved): void {
    this.#checkpoint = saved;
    this.#journal = [];
    this.#journalCharacters = 0;
  }

  #step(command: string): { readonly state: unknown; readonly result?: unknown } {
    const returned: unknown = this.#machine.apply(this.#state, valueOfJson(command));
    if (types.isPromise(returned)) {
      // A rejection of the promise is ignored, because the caller gets the error below. Whatever the promise does later
      // affects only a state that the rollback discards.
      returned.catch(() => {});
      throw new TypeError("apply returned a promise, but must be synchronous. Do I/O before submit or after it");
    }
    const isTransition = typeof returned === "object" && returned !== null && "state" in returned;
    if (isTransition && Object.keys(returned).every((key) => key === "state" || key === "result")) return returned;
    throw new TypeError(
      "apply must return { state, result }, as in (count, by) => ({ state: count + by, result: count })",
    );
  }
}

/**
 * Serializes the state, and checks that nothing is lost.
 * @throws if `load` would not return an equal state
 */
export function saveChecked(machine: AnyMachine, state: unknown): Uint8Array {
  if (machine.save === undefined) return Buffer.from(stateToJson(state));
  const saved: unknown = machine.save(state);
  if (typeof saved !== "string" && !types.isUint8Array(saved)) {
    throw new TypeError("save must return a string or a Uint8Array, and not a promise");
  }
  // The bytes are copied, because `save` may return memory that the state still uses.
  const bytes = Buffer.from(bytesOf(saved));
  if (isDeepStrictEqual(load(machine, bytes), state)) return bytes;
  throw new TypeError("load(save(state)) differs from the state. Both must keep every value and its type");
}

function load(machine: AnyMachine, saved: Saved): unknown {
  if (machine.load !== undefined) return machine.load(Buffer.from(bytesOf(saved)));
  return JSON.parse(typeof saved === "string" ? saved : new TextDecoder().decode(saved));
}

function bytesOf(saved: Saved): Uint8Array {
  return typeof saved === "string" ? Buffer.from(saved) : saved;
}
