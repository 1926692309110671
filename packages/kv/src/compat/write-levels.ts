/** Relates write levels to releases. Releases 0.1.0 and 0.2.0 support only the first level. */
import type { WriteCommand } from "../writes/write-command.ts";
import { levelOfStep, LEVELS, WRITE_LEVELS, writeLevelOf, type Step } from "../writes/write-level.ts";

const { first, ttlStep } = WRITE_LEVELS;

/** Returns the release that nodes need for a command of this write level (1 or higher), for errors that ask for an upgrade. */
export function releaseOfCommandLevel(level: number): string {
  return level < ttlStep ? "0.3.0" : "0.7.0";
}

/**
 * The part of a command that clients of level 0 can decode.
 * @returns the same object if that is all of it; `undefined` if nothing is left
 */
export function atFirstLevel(command: WriteCommand): WriteCommand | undefined {
  if (writeLevelOf(command) === first) return command;
  if (command.kind === "set") return { ...command, keepLifetime: false };
  if (command.kind === "compareAndSwap") {
    return { kind: command.kind, key: command.key, value: command.value, expected: command.expected };
  }
  if (command.kind !== "transaction") return undefined;
  const compares = command.compares.filter(({ target }) => LEVELS[target] === first);
  const success = stepsAtFirstLevel(command.success);
  const failure = stepsAtFirstLevel(command.failure);
  return compares.length + success.length + failure.length === 0
    ? undefined
    : { ...command, compares, success, failure };
}

function stepsAtFirstLevel(steps: readonly Step[]): readonly Step[] {
  return steps
    .map((step) => (step.kind === "set" ? { ...step, keepLifetime: false } : step))
    .filter((step) => levelOfStep(step) === first);
}
