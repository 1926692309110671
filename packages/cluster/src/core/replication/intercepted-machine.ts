import type { StateMachine } from "@aspenjs/ports";

/**
 * Wraps a state machine, and replaces its `apply` and optionally its `openSnapshot`. It is not a `Proxy`, because each
 * request reads `damage`, and a trap costs a microsecond.
 */
export class InterceptedMachine<Result> implements StateMachine<Result> {
  readonly apply: StateMachine<Result>["apply"];
  readonly openSnapshot: StateMachine<Result>["openSnapshot"];
  readonly #machine: StateMachine<Result>;

  constructor(
    machine: StateMachine<Result>,
    apply: StateMachine<Result>["apply"],
    openSnapshot: StateMachine<Result>["openSnapshot"] = () => machine.openSnapshot(),
  ) {
    // Another wrapper would only pass the remaining members on, so it is skipped.
    this.#machine = machine instanceof InterceptedMachine ? (machine as InterceptedMachine<Result>).#machine : machine;
    this.apply = apply;
    this.openSnapshot = openSnapshot;
  }

  get appliedState(): StateMachine<Result>["appliedState"] {
    return this.#machine.appliedState;
  }

  get damage(): StateMachine<Result>["damage"] {
    return this.#machine.damage;
  }

  get fault(): StateMachine<Result>["fault"] {
    return this.#machine.fault;
  }

  get latestSnapshot(): StateMachine<Result>["latestSnapshot"] {
    return this.#machine.latestSnapshot;
  }

  readonly flush: StateMachine<Result>["flush"] = () => this.#machine.flush();
  readonly sync: StateMachine<Result>["flush"] = () => this.#machine.sync?.() ?? this.#machine.flush();
  readonly takeSnapshot: StateMachine<Result>["takeSnapshot"] = () => this.#machine.takeSnapshot();
  readonly receiveSnapshot: StateMachine<Result>["receiveSnapshot"] = (meta) => this.#machine.receiveSnapshot(meta);
  readonly close: StateMachine<Result>["close"] = () => this.#machine.close();
}
