import type { ProtocolHandlers } from "@aspenjs/ports";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import type { OutgoingQueue } from "../frames/outgoing-queue.ts";
import type { TransportLimits } from "../limits.ts";
import { violation, type ProtocolViolation } from "../transport-error.ts";
import type { ProtocolRegistry } from "./protocol-registry.ts";

const textEncoder = new TextEncoder();
const strictTextDecoder = new TextDecoder("utf-8", { fatal: true });

/**
 * Numbers that this side has assigned to protocol names. A name is sent before the first use of its number. A protocol with
 * bulk messages has a second number for them, so that they do not delay its other messages (TM4).
 */
export class OutgoingProtocolNames {
  readonly #queue: OutgoingQueue;
  readonly #limits: TransportLimits;
  readonly #numbers = new Map<string, number>();
  readonly #bulkNumbers = new Map<string, number>();

  constructor(queue: OutgoingQueue, limits: TransportLimits) {
    this.#queue = queue;
    this.#limits = limits;
  }

  /**
   * Returns the number of a protocol, and announces it to the peer on first use. Returns `undefined` if there is no
   * room for a new name.
   */
  numberOf(protocol: string): number | undefined {
    return this.#numbers.get(protocol) ?? this.#declare(protocol, this.#numbers);
  }

  /** Like `numberOf`, but returns the protocol's second number, which is used for its bulk messages. */
  bulkNumberOf(protocol: string): number | undefined {
    return this.#bulkNumbers.get(protocol) ?? this.#declare(protocol, this.#bulkNumbers);
  }

  #declare(protocol: string, numbers: Map<string, number>): number | undefined {
    const number = this.#numbers.size + this.#bulkNumbers.size;
    const name = textEncoder.encode(protocol);
    if (number >= this.#limits.protocolsMax || !this.#queue.hasRoom(name.byteLength)) return undefined;
    numbers.set(protocol, number);
    this.#queue.write(FRAME_KINDS.name, number, name);
    return number;
  }
}

interface NamedProtocol {
  readonly protocol: string;
  /** The protocol's handlers, or `undefined` if this endpoint does not handle the protocol. */
  readonly handlers: ProtocolHandlers | undefined;
}

/** Numbers that the peer has assigned to protocol names. */
export class IncomingProtocolNames {
  readonly #registry: ProtocolRegistry;
  readonly #limits: TransportLimits;
  readonly #named: NamedProtocol[] = [];

  constructor(registry: ProtocolRegistry, limits: TransportLimits) {
    this.#registry = registry;
    this.#limits = limits;
  }

  declare(number: number, name: Uint8Array): ProtocolViolation | undefined {
    if (number !== this.#named.length) return violation("protocol numbers are assigned in order, from 0");
    if (number >= this.#limits.protocolsMax) return violation("too many protocol names");
    if (name.byteLength === 0 || name.byteLength > this.#limits.protocolBytesMax) {
      return violation("protocol name is empty or too long");
    }
    const protocol = decodeStrictly(name);
    if (protocol === undefined) return violation("protocol name is not UTF-8");
    this.#named.push({ protocol, handlers: this.#registry.find(protocol) });
    return undefined;
  }

  get(number: number): NamedProtocol | undefined {
    return this.#named[number];
  }
}

function decodeStrictly(bytes: Uint8Array): string | undefined {
  try {
    return strictTextDecoder.decode(bytes);
  } catch {
    // The decoder throws for bytes that are not UTF-8, and for nothing else.
    return undefined;
  }
}
