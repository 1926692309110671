import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogStore } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import type { StateDisk } from "../disk/state-disk.ts";
import type { VirtualTime } from "../time/virtual-time.ts";
import { inRealTime, type RealTimeStateMachine } from "./real-time-state-machine.ts";

/** The limits at which the state is flushed. They are small, so that processes die at any distance from a flush. */
const FLUSH_BOUNDS = { flushAfterEntries: 30, flushAfterBytes: 1_200 };

/**
 * The SQLite state machine on a real file system. When a process dies, the next one continues with a copy of the files
 * as the operating system has them, which lack what was not flushed. A power cut does the same here: it does not lose
 * unsynced writes.
 */
export class SqliteStateDisk implements StateDisk {
  readonly #directory: string;
  #directoryCount = 0;
  #current: string | undefined;
  #machine: RealTimeStateMachine | undefined;
  /** The pending removals of the files of dead processes, which `close` awaits. */
  readonly #removals: Promise<void>[] = [];

  /** @param directory holds all files of this disk */
  constructor(directory: string) {
    this.#directory = directory;
  }

  async open(time: VirtualTime, log: LogStore): Promise<KeyValueStateMachine> {
    const directory = this.#current ?? this.#nextDirectory();
    mkdirSync(directory, { recursive: true });
    this.#current = directory;
    const opened = await time.hold(
      openSqliteStateMachine({
        directory,
        log,
        maintenance: "inline",
        flushBounds: FLUSH_BOUNDS,
        isCallerTrusted: true,
      }),
    );
    if (opened.kind === "fault") throw new AspenError("internal", opened.fault.message);
    this.#machine = inRealTime(opened.machine, time);
    return this.#machine;
  }

  kill(): void {
    const [left, machine] = [this.#current, this.#machine];
    if (left === undefined || machine === undefined) return;
    const next = this.#nextDirectory();
    cpSync(left, next, { recursive: true });
    this.#current = next;
    this.#machine = undefined;
    this.#removals.push(machine.abandon().then(() => rmSync(left, { recursive: true, force: true })));
  }

  cutPower(): void {
    this.kill();
  }

  /** Closes the state machine, and waits until the files of dead processes are removed. Call it after the run. */
  async close(): Promise<void> {
    await this.#machine?.abandon();
    this.#machine = undefined;
    await Promise.all(this.#removals);
  }

  /** Faults cannot be injected into a real file system. */
  breakDown(): undefined {
    return undefined;
  }

  #nextDirectory(): string {
    this.#directoryCount += 1;
    return join(this.#directory, String(this.#directoryCount));
  }
}
