import type { CallOptions, DocumentWrite } from "@aspenjs/api";
import type { CallDriver } from "../calls/call-driver.ts";
import { WriteOrder, type Turn } from "../writes/write-order.ts";

interface WaitingWrite {
  readonly request: { changes: readonly DocumentWrite[] };
  readonly turn: Turn<never>;
  readonly done: Promise<unknown>;
}

/**
 * Sends the writes to one key of a document one after another, because no session orders them. A document keeps only the last
 * value of a key, so a plain write that has to wait is replaced by the next one, and both calls share the outcome.
 */
export class DocumentWrites {
  readonly #driver: CallDriver;
  readonly #order = new WriteOrder<never>();
  /**
   * The writes whose value a later write may replace, indexed by the place in the write order of each call that shares
   * them.
   */
  readonly #replaceable = new WeakMap<Turn<never>, WaitingWrite>();

  constructor(driver: CallDriver) {
    this.#driver = driver;
  }

  write(name: string, changes: readonly DocumentWrite[], options: CallOptions | undefined): Promise<unknown> {
    const path = `${name}\u0000`;
    const prefixes = changes.filter(({ kind }) => kind === "deletePrefix");
    const turn = this.#order.enter({
      keys: changes.map(({ key }) => path + key),
      ranges: prefixes.map(({ key }) => ({ kind: "prefix", prefix: path + key })),
    });
    const isPlain = options === undefined && changes.length === 1 && prefixes.length === 0;
    const [last, other] = turn.earlier;
    let write = isPlain && last !== undefined && other === undefined ? this.#replaceable.get(last) : undefined;
    if (write?.turn.call?.isEnded === false && write.turn.earlier.length > 0) write.request.changes = changes;
    else {
      const request = { kind: "writeDocument", name, changes } as const;
      const done = this.#driver.run({ ...options, repeatability: "repeatable" }, async (call) => {
        turn.call = call;
        call.blockedBy = turn;
        if (turn.earlier.length > 0) await turn.reached();
        call.assertPending();
        return this.#driver.request(call, request.kind, () => request);
      });
      write = { request, turn, done };
    }
    if (isPlain) this.#replaceable.set(turn, write);
    return write.done.finally(() => turn.end());
  }
}
