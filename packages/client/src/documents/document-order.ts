import type { CallOptions, DocumentWrite } from "@aspenjs/api";
import type { AnswerOf, ClientRequest } from "@aspenjs/protocol";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import type { CallDriver } from "../calls/call-driver.ts";
import { copyOf } from "../calls/copy-argument.ts";
import { CallOrder } from "../order/call-order.ts";
import { reachOfKeys, reachOfRange } from "../order/reach.ts";
import type { Turn } from "../order/turn.ts";

type DocumentRead = RequestByKind["readDocument" | "scanDocument"];

interface WaitingWrite {
  readonly request: { changes: readonly DocumentWrite[] };
  readonly turn: Turn;
  readonly done: Promise<unknown>;
}

/**
 * Sends the calls on one key of a document one after another, because no session orders them. A document keeps only the last
 * value of a key, so a plain write that has to wait is replaced by the next one, and both calls share the outcome.
 */
export class DocumentOrder {
  readonly #driver: CallDriver;
  readonly #order = new CallOrder();
  /**
   * The writes whose value a later write may replace, indexed by the place in the order of each call that shares
   * them.
   */
  readonly #replaceable = new WeakMap<Turn, WaitingWrite>();

  constructor(driver: CallDriver) {
    this.#driver = driver;
  }

  read<Request extends DocumentRead>(request: Request, options: CallOptions | undefined): Promise<AnswerOf<Request>> {
    const read: DocumentRead = request;
    const path = `${read.name}\u0000`;
    const reach =
      read.kind === "readDocument"
        ? reachOfKeys([path + read.key])
        : reachOfRange({ kind: "prefix", prefix: path + read.prefix });
    const turn = this.#order.enter(reach, "readValues");
    return this.#send(turn, request, options).finally(() => turn.end());
  }

  write(name: string, given: readonly DocumentWrite[], options: CallOptions | undefined): Promise<unknown> {
    const changes = copyOf(given);
    const path = `${name}\u0000`;
    const prefixes = changes.filter(({ kind }) => kind === "deletePrefix");
    const turn = this.#order.enter(
      {
        keys: changes.map(({ key }) => path + key),
        ranges: prefixes.map(({ key }) => ({ kind: "prefix", prefix: path + key })),
      },
      "write",
    );
    const isPlain = options === undefined && changes.length === 1 && prefixes.length === 0;
    const [last, other] = turn.earlier;
    let write = isPlain && last !== undefined && other === undefined ? this.#replaceable.get(last) : undefined;
    if (write?.turn.call?.isEnded === false && write.turn.earlier.length > 0) write.request.changes = changes;
    else {
      const request = { kind: "writeDocument", name, changes } as const;
      write = { request, turn, done: this.#send(turn, request, options) };
    }
    if (isPlain) this.#replaceable.set(turn, write);
    return write.done.finally(() => turn.end());
  }

  #send<Request extends ClientRequest>(
    turn: Turn,
    request: Request,
    options: CallOptions | undefined,
  ): Promise<AnswerOf<Request>> {
    return this.#driver.run({ ...options, repeatability: "repeatable" }, async (call) => {
      turn.call = call;
      call.blockedBy = turn;
      if (turn.earlier.length > 0) await turn.reached();
      call.assertPending();
      return this.#driver.request(call, request.kind, () => request);
    });
  }
}
