import { existsSync, statfsSync } from "node:fs";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { openSqliteStateMachine, type SqliteStateMachineOptions } from "../../src/sqlite/index.ts";
import { stateMachineLimits } from "../../src/limits.ts";
import { DamageRecord } from "../../src/sqlite/damage-record.ts";
import { LiveState, type LiveStateOptions } from "../../src/sqlite/flushing/live-state.ts";
import { prepareState } from "../../src/sqlite/prepare-state.ts";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import { SnapshotDirectory } from "../../src/sqlite/snapshots/snapshot-directory.ts";
import type { MachineParts } from "../../src/sqlite/machine-parts.ts";
import { SqliteStateMachine } from "../../src/sqlite/sqlite-state-machine.ts";
import type { StateMachineReplica, StateMachineSubject } from "../../src/testing/index.ts";

const MEMORY_DISK = "/dev/shm";
const MEMORY_DISK_BYTES_MIN = 2 ** 30;

/** In memory where the system has room there: a sync then takes no time, and most tests do nothing else for longer. */
export function newDirectory(): Promise<string> {
  return mkdtemp(join(hasMemoryDisk() ? MEMORY_DISK : tmpdir(), "aspen-state-"));
}

function hasMemoryDisk(): boolean {
  if (!existsSync(MEMORY_DISK)) return false;
  const { bavail, bsize } = statfsSync(MEMORY_DISK);
  return bavail * bsize >= MEMORY_DISK_BYTES_MIN;
}

export async function openMachine(options: SqliteStateMachineOptions): Promise<KeyValueStateMachine> {
  const outcome = await openSqliteStateMachine(options);
  if (outcome.kind === "fault") throw new Error(`${outcome.fault.code}: ${outcome.fault.message}`);
  return outcome.machine;
}

/** A machine without a lock and a thread, of which a test can replace some parts. */
export async function assembleMachine(
  directory: string,
  { log, ...parts }: Partial<MachineParts> & Pick<LiveStateOptions, "log"> = {},
): Promise<SqliteStateMachine> {
  const snapshots = await SnapshotDirectory.open(join(directory, "snapshots"), SILENT_LOGGER);
  const databasePath = join(directory, "state.sqlite");
  return new SqliteStateMachine({
    databasePath,
    lock: { release: () => {} },
    live: await LiveState.open((await prepareState(databasePath, {})).database, { log }),
    snapshots,
    newMaintenance: () => new InlineMaintenance(),
    writing: new InlineMaintenance(),
    damage: await DamageRecord.open(join(directory, "state.damage"), SILENT_LOGGER),
    logger: SILENT_LOGGER,
    checkpointAfterBytes: 1_000_000_000,
    limits: stateMachineLimits,
    ...parts,
  });
}

/** Simulates a power cut: restores the directory as it was when `flush` or `takeSnapshot` last returned. */
export class SqliteReplica implements StateMachineReplica {
  readonly directory: string;
  readonly #options: Omit<SqliteStateMachineOptions, "directory">;
  #machine: KeyValueStateMachine | undefined;
  #keeping: Promise<void> = Promise.resolve();

  private constructor(directory: string, options: Omit<SqliteStateMachineOptions, "directory">) {
    this.directory = directory;
    this.#options = options;
  }

  static async open(options: Omit<SqliteStateMachineOptions, "directory"> = {}): Promise<SqliteReplica> {
    const replica = new SqliteReplica(await newDirectory(), options);
    await replica.#open();
    await replica.#keep();
    return replica;
  }

  get machine(): KeyValueStateMachine {
    if (this.#machine === undefined) throw new Error("the replica is closed");
    return this.#machine;
  }

  async restart(): Promise<void> {
    await this.machine.close();
    await this.#open();
  }

  async restartAfterPowerCut(): Promise<void> {
    await this.machine.close();
    await rm(this.directory, { recursive: true });
    await cp(this.#keptDirectory, this.directory, { recursive: true });
    await this.#open();
  }

  async dispose(): Promise<void> {
    await this.machine.close();
    await rm(this.directory, { recursive: true });
    await rm(this.#keptDirectory, { recursive: true });
  }

  get #keptDirectory(): string {
    return `${this.directory}-kept`;
  }

  async #open(): Promise<void> {
    const machine = await openMachine({ directory: this.directory, ...this.#options });
    const flush = machine.flush.bind(machine);
    machine.flush = async () => {
      const outcome = await flush();
      if (outcome.kind === "flushed") await this.#keep();
      return outcome;
    };
    const sync = machine.sync?.bind(machine);
    if (sync !== undefined) {
      machine.sync = async () => {
        const outcome = await sync();
        if (outcome.kind === "flushed") await this.#keep();
        return outcome;
      };
    }
    const takeSnapshot = machine.takeSnapshot.bind(machine);
    machine.takeSnapshot = async () => {
      const outcome = await takeSnapshot();
      if (outcome.kind === "taken") await this.#keep();
      return outcome;
    };
    this.#machine = machine;
  }

  /** One copy after the other. A late copy may have more than was flushed, never less. */
  #keep(): Promise<void> {
    this.#keeping = this.#keeping.then(() => this.#copy());
    return this.#keeping;
  }

  async #copy(): Promise<void> {
    await rm(this.#keptDirectory, { recursive: true, force: true });
    await cp(this.directory, this.#keptDirectory, { recursive: true, filter: (path) => !path.endsWith("-shm") });
  }
}

/** Opens replicas. `dispose` closes and removes all of them. */
export class SqliteSubject implements StateMachineSubject {
  readonly #options: Omit<SqliteStateMachineOptions, "directory">;
  #replicas: SqliteReplica[] = [];

  constructor(options: Omit<SqliteStateMachineOptions, "directory"> = {}) {
    this.#options = options;
  }

  async openReplica(): Promise<SqliteReplica> {
    const replica = await SqliteReplica.open(this.#options);
    this.#replicas.push(replica);
    return replica;
  }

  async dispose(): Promise<void> {
    const replicas = this.#replicas;
    this.#replicas = [];
    for (const replica of replicas) await replica.dispose();
  }
}
