import { nodeLimits } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";

/** A log store holds entries of 64 KiB above the limit of a command. This leaves room for the term and the index. */
export const COMMAND_BYTES_MAX = nodeLimits.commandBytesMax + 65_536 - 64;

/**
 * Refuses a command that the log cannot store, because it would stop the leader.
 * @throws AspenError `value_too_large`
 */
export function assertCommandFits(size: number): void {
  if (size <= COMMAND_BYTES_MAX) return;
  const details = { size, max: COMMAND_BYTES_MAX, outcome: "not_applied" };
  throw new AspenError("value_too_large", `a command has ${size} bytes, more than ${COMMAND_BYTES_MAX}`, { details });
}
