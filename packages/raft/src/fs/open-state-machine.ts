import { join } from "node:path";
import { types } from "node:util";
import type { StateMachine, StorageFault } from "@aspenjs/ports";
import { anExactObject, anObject, aText, matching } from "@aspenjs/runtime/internal";
import {
  DirectoryGuard,
  ifPresent,
  makeDirectory,
  outlastShortage,
  readFile,
  realDirectory,
  replaceFile,
} from "@aspenjs/runtime/internal/fs";
import { lockDirectory } from "@aspenjs/runtime/internal/locks";
import { checkedMachine } from "../guards/checked-machine.ts";
import { misfitError } from "../guards/take.ts";
import { CommandMachine, type ReplicatedState } from "../machine/command-machine.ts";
import { faultOf } from "../machine/snapshot-machine.ts";

/** Where a state machine stores its snapshot. */
export interface StateMachineOptions {
  /** A directory for this machine alone, which is created if it is missing. Only one machine at a time can use it. */
  readonly directory: string;
}

/** An open state machine, or the fault for which its directory was refused. */
export type OpenStateMachineOutcome<Result> =
  | { readonly kind: "opened"; readonly machine: StateMachine<Result> }
  | { readonly kind: "fault"; readonly fault: StorageFault };

const SNAPSHOT_FILE = "snapshot";
/** How long to wait for the directory's lock, in case the process that holds it is just ending. */
const LOCK_TIMEOUT_MS = 1_000;

const A_METHOD = matching(
  "a synchronous function",
  (value) => typeof value === "function" && !types.isAsyncFunction(value) && !types.isGeneratorFunction(value),
);
const A_STATE = anObject({ apply: A_METHOD, save: A_METHOD, load: A_METHOD });
const SOME_OPTIONS = anExactObject({ directory: aText({ nonEmpty: true }) });

/**
 * Makes a `StateMachine` with snapshots on disk of a state in memory. If the directory has a snapshot, it calls `load`.
 * The node then applies the later commands from its log.
 * @throws AspenError `invalid_request`
 * @example
 * let count = 0;
 * const opened = await openStateMachine(
 *   {
 *     apply: (command) => (count += command[0] ?? 0),
 *     save: () => Buffer.from(String(count)),
 *     load: (saved) => (count = Number(Buffer.from(saved).toString())),
 *   },
 *   { directory: "state" },
 * );
 */
export async function openStateMachine<Result>(
  state: ReplicatedState<Result>,
  options: StateMachineOptions,
): Promise<OpenStateMachineOutcome<Result>> {
  A_STATE(state, "state");
  SOME_OPTIONS(options, "options");
  const { directory } = options;
  if (directory.includes("\0")) throw misfitError("options.directory must be a path, and has a null character");
  let unlock: (() => Promise<void>) | undefined;
  let fault: StorageFault;
  try {
    const path = realDirectory(directory);
    await makeDirectory(path);
    unlock = await lockDirectory(path, "aspen-raft-state", LOCK_TIMEOUT_MS);
    if (unlock === undefined) {
      const message = `${path} is open already: close the other machine, or give this one its own directory`;
      return { kind: "fault", fault: { code: "in_use", message } };
    }
    const stored = await ifPresent(readFile(join(path, SNAPSHOT_FILE)));
    const machine = new CommandMachine(state, snapshotWriter(path), stored);
    if (machine.fault === undefined) return { kind: "opened", machine: checkedMachine(machine, unlock) };
    fault = { ...machine.fault, message: `${path}: ${machine.fault.message}` };
  } catch (cause) {
    fault = faultOf(`${directory} cannot be used as a directory`, cause);
  }
  await unlock?.();
  return { kind: "fault", fault };
}

function snapshotWriter(path: string): (bytes: Uint8Array) => Promise<void> {
  const guard = new DirectoryGuard(path);
  guard.watch([]);
  return async (bytes) => {
    // The file is written by its path, which may lead into another machine's directory by now.
    const loss = guard.findLoss();
    if (loss !== undefined) throw loss.cause;
    await outlastShortage(() => replaceFile(join(path, SNAPSHOT_FILE), bytes));
  };
}
