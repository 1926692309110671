import type { LogAction, WriteCommand } from "@aspenjs/kv";
import type { LogEntry, Membership, NodeId } from "@aspenjs/ports";
import type { SessionReference } from "@aspenjs/protocol";
import { encodeLogCommand } from "@aspenjs/protocol/internal";

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder();

/** Encodes a text as UTF-8, for the values of a test. */
export function bytesOf(text: string): Uint8Array {
  return textEncoder.encode(text);
}

/** Decodes a value as UTF-8, for the expectations of a test. */
export function textOf(bytes: Uint8Array): string {
  return textDecoder.decode(bytes);
}

/** Builds a log: gives every entry the next index, and every command the current log time. */
export class LogScript {
  readonly entries: LogEntry[] = [];
  term = 1;
  logTimeMs = 1_000;

  get nextIndex(): number {
    return this.entries.length + 1;
  }

  blank(): LogEntry {
    return this.#append({ kind: "blank" });
  }

  command(action: LogAction, session?: SessionReference): LogEntry {
    const command = { logTimeMs: this.logTimeMs, action, ...(session === undefined ? {} : { session }) };
    return this.#append({ kind: "command", command: encodeLogCommand(command) });
  }

  /** Appends a command that cannot be decoded. */
  garbage(): LogEntry {
    return this.#append({ kind: "command", command: new Uint8Array([0xff, 0x00]) });
  }

  set(key: string, value: string): LogEntry {
    return this.command({ kind: "set", key, value: bytesOf(value) });
  }

  sets(keys: readonly string[]): LogEntry[] {
    return keys.map((key) => this.set(key, `value of ${key}`));
  }

  write(command: WriteCommand): LogEntry {
    return this.command(command);
  }

  membership(voters: readonly NodeId[]): LogEntry {
    return this.#append({ kind: "membership", membership: membershipOf(voters) });
  }

  /** The entries after an index, for a replica that has applied the log up to there. */
  after(index: number): readonly LogEntry[] {
    return this.entries.slice(index);
  }

  #append(payload: LogEntry["payload"]): LogEntry {
    const entry: LogEntry = { term: this.term, index: this.nextIndex, payload };
    this.entries.push(entry);
    return entry;
  }
}

/** A membership of these voters, with made-up peer ids and addresses. */
export function membershipOf(voters: readonly NodeId[]): Membership {
  return {
    voters,
    outgoingVoters: [],
    learners: [],
    nodes: voters.map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [`/memory/${nodeId}`] })),
  };
}
