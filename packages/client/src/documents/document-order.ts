import type { CallOptions, DocumentWrite } from "@aspenjs/kv";
import type { AnswerOf, ClientRequest } from "@aspenjs/protocol";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { CallOrder } from "@aspenjs/store-kit/internal";
import { copyOf } from "../arguments/copy-argument.ts";
import { Progress, type CallPlace } from "../calls/progress.ts";
import type { CallDriver } from "../sending/call-driver.ts";

type DocumentRead = RequestByKind["readDocument" | "scanDocument"];

interface WaitingWrite {
  readonly request: { changes: readonly DocumentWrite[] };
  readonly place: CallPlace;
  readonly done: Promise<unknown>;
}

/**
 * Sends the calls on one key of a document one after another, because no session orders them. A document keeps only the
 * last value of a key. So a write of a single key that has to wait is replaced by the next such write, and both calls
 * share the outcome.
 */
export class DocumentOrder {
  readonly #driver: CallDriver;
  readonly #order = new CallOrder<Progress>();
  /** The latest plain write of each key. */
  readonly #replaceable = new Map<string | undefined, WaitingWrite>();

  constructor(driver: CallDriver) {
    this.#driver = driver;
  }

  read<Request extends DocumentRead>(request: Request, options: CallOptions | undefined): Promise<AnswerOf<Request>> {
    const read: DocumentRead = request;
    const path = `${read.name}\u0000`;
    const keySet =
      read.kind === "readDocument"
        ? { keys: [path + read.key] }
        : { keys: [], ranges: [{ kind: "prefix", prefix: path + read.prefix } as const] };
    const place = this.#order.enter(keySet, "readValues", new Progress());
    return this.#send(place, request, options).finally(() => place.release());
  }

  write(name: string, given: readonly DocumentWrite[], options: CallOptions | undefined): Promise<unknown> {
    const changes = copyOf(given);
    const path = `${name}\u0000`;
    const prefixes = changes.filter(({ kind }) => kind === "deletePrefix");
    const keys = changes.map(({ key }) => path + key);
    const ranges = prefixes.map(({ key }) => ({ kind: "prefix", prefix: path + key }) as const);
    const plainKey = options === undefined && changes.length === 1 && prefixes.length === 0 ? keys[0] : undefined;
    const last = this.#replaceable.get(plainKey);
    if (last?.place.blocker() !== undefined && !last.place.isFollowed()) {
      last.request.changes = changes;
      return last.done;
    }
    const place = this.#order.enter({ keys, ranges }, "write", new Progress());
    const request = { kind: "writeDocument", name, changes } as const;
    const done = this.#send(place, request, options).finally(() => {
      place.release();
      if (this.#replaceable.get(plainKey)?.place === place) this.#replaceable.delete(plainKey);
    });
    if (plainKey !== undefined) this.#replaceable.set(plainKey, { request, place, done });
    return done;
  }

  #send<Request extends ClientRequest>(
    place: CallPlace,
    request: Request,
    options: CallOptions | undefined,
  ): Promise<AnswerOf<Request>> {
    const run = { ...options, repeatability: "repeatable", lane: "anyNode" } as const;
    return this.#driver.run(run, (call) => this.#driver.request(call, request.kind, () => request), place);
  }
}
