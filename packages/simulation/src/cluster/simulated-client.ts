import type { CallOptions } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { Endpoint } from "@aspenjs/transport";
import { MachineClock } from "../machine/machine-clock.ts";
import { SimulatedProcess } from "../machine/simulated-process.ts";
import type { VirtualNetwork } from "../network/virtual-network.ts";
import type { VirtualTime } from "../time/virtual-time.ts";

export interface SimulatedClientInit {
  readonly name: string;
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly random: SeededRandom;
  readonly ticket: () => string;
  readonly onBug: (error: unknown) => void;
}

type ConnectOptions = Parameters<typeof connectClient>[0];

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };

/** A client process on its own machine. It uses production's client over the virtual network. */
export class SimulatedClient {
  readonly name: string;
  readonly peerId: string;
  readonly process: SimulatedProcess;
  readonly machineClock: MachineClock;
  readonly #init: SimulatedClientInit;

  constructor(init: SimulatedClientInit) {
    this.#init = init;
    this.name = init.name;
    this.peerId = `client-${init.name}`;
    this.machineClock = new MachineClock(init.random.below(1_000_000_000), 0);
    this.process = new SimulatedProcess({
      name: init.name,
      time: init.time,
      machineClock: this.machineClock,
      random: init.random,
      onBug: init.onBug,
    });
  }

  /** Runs the program in this client's process. An error that the program does not catch is reported as a bug. */
  run(program: () => Promise<void>): void {
    const { process } = this;
    process.clock.defer(() => {
      program().catch((error: unknown) => {
        if (process.isAlive) this.#init.onBug(error);
      });
    });
  }

  /** Creates a network endpoint that is not started yet. A client may use only one endpoint at a time. */
  createEndpoint(): Endpoint {
    const { clock, random } = this.process;
    return new Endpoint(this.#init.network.createBackend(this.process, this.peerId), {
      gate: OPEN_GATE,
      clock,
      random,
    });
  }

  /**
   * Creates a new endpoint for each connection. Must not be called concurrently.
   * @throws AspenError as `connectClient`
   */
  async connect(
    options: CallOptions & Partial<Pick<ConnectOptions, "endpoint" | "nearest" | "testing" | "ticket">> = {},
  ): Promise<AspenClient> {
    const { process } = this;
    const transport = this.createEndpoint();
    await transport.start();
    return connectClient({
      ticket: this.#init.ticket(),
      transport,
      ownsTransport: true,
      clock: process.clock,
      random: process.random,
      ...options,
    });
  }

  sleep(delayMs: number): Promise<void> {
    assert(delayMs >= 0, "a sleep takes time");
    return new Promise((resolve) => this.process.clock.setTimer(delayMs, resolve));
  }

  die(): void {
    this.process.kill();
    this.#init.network.noteDeath(this.process, true);
  }
}

/**
 * Runs the work and ignores an `AspenError`, which injected faults may cause. Any other error is a bug, and is thrown.
 */
export async function ignoreAspenErrors(
  work: () => Promise<unknown>,
  onIgnored: (error: AspenError) => void = () => {},
): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    onIgnored(error);
  }
}
