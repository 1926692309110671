import { nodeLimits } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { isBytes } from "@aspenjs/runtime/internal";
import type { UnsealedCommand } from "./proposal-queue.ts";

/** A log store holds entries of 64 KiB above the limit of a command. This leaves room for the term and the index. */
const COMMAND_BYTES_MAX = nodeLimits.commandBytesMax + 65_536 - 64;

/**
 * Checks a proposed command, because one that the log cannot store would stop the leader. Bytes are copied, because the
 * log keeps its newest entries in memory and sends them to followers long after `propose` has resolved.
 * @throws AspenError `invalid_request`, `value_too_large`
 */
export function checkedCommand(command: Uint8Array | UnsealedCommand): Uint8Array | UnsealedCommand {
  const isUnsealed = typeof (command as Partial<UnsealedCommand> | null)?.seal === "function";
  if (isUnsealed ? typeof command.byteLength !== "number" : !isBytes(command)) {
    const details = { outcome: "not_applied" };
    throw new AspenError("invalid_request", "a command must be a Uint8Array; encode it first", { details });
  }
  const size = command.byteLength;
  if (size > COMMAND_BYTES_MAX) {
    const details = { size, max: COMMAND_BYTES_MAX, outcome: "not_applied" };
    throw new AspenError("value_too_large", `a command has ${size} bytes, more than ${COMMAND_BYTES_MAX}`, { details });
  }
  return isUnsealed ? command : new Uint8Array(command as Uint8Array);
}
