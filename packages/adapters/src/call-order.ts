interface Group<Kind> {
  readonly kind: Kind;
  /** Resolves when the previous group of calls for the same key has ended. `undefined` if there is no such group. */
  readonly turn: Promise<void> | undefined;
  readonly ended: PromiseWithResolvers<void>;
  callCount: number;
}

/**
 * Keeps the order of the calls for each key, as one connection to Redis does. The client already keeps the order among
 * calls of one kind, so consecutive calls of one kind run concurrently, as a group. A call of another kind waits until
 * that group has ended.
 */
export class CallOrder<Kind> {
  readonly #lastGroups = new Map<string, Group<Kind>>();

  async run<Result>(key: string, kind: Kind, call: () => Promise<Result>): Promise<Result> {
    let group = this.#lastGroups.get(key);
    if (group?.kind !== kind || group === undefined) {
      group = { kind, turn: group?.ended.promise, ended: Promise.withResolvers(), callCount: 0 };
      this.#lastGroups.set(key, group);
    }
    group.callCount += 1;
    try {
      if (group.turn !== undefined) await group.turn;
      return await call();
    } finally {
      group.callCount -= 1;
      if (group.callCount === 0) group.ended.resolve();
      if (group.callCount === 0 && this.#lastGroups.get(key) === group) this.#lastGroups.delete(key);
    }
  }
}
