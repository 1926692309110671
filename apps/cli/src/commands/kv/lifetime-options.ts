import type { LeaseBinding, LeaseId } from "@aspenjs/kv";
import { parseDate } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseLeaseId, parseTimeToLive } from "../../arguments/lease-argument.ts";
import type { AspenCommand } from "../../invocation/aspen-command.ts";

export interface LifetimeOptions {
  readonly lease?: LeaseId;
  readonly ttl?: number;
  readonly expiresAt?: number;
  readonly keepLifetime?: boolean;
}

const NOTES = `
Without --lease, --ttl, --expires-at and --keep-lifetime, the key loses its lease or time to live.
`;

export function addLifetimeOptions(command: AspenCommand): AspenCommand {
  return command
    .addOption(
      new Option("--lease <id>", "bind the key to this lease, and delete it when the lease ends")
        .argParser(argParser(parseLeaseId))
        .conflicts("ttl"),
    )
    .option("--ttl <duration>", "delete the key after this time, such as 30s", argParser(parseTimeToLive))
    .addOption(
      new Option("--expires-at <date>", "delete the key at this time, such as 2030-01-31T09:00Z")
        .argParser(argParser(parseDate))
        .conflicts(["lease", "ttl", "keepLifetime"]),
    )
    .addOption(
      new Option("--keep-lifetime", "keep the key's lease, or the time that it has left").conflicts(["lease", "ttl"]),
    )
    .notes(NOTES);
}

export function bindingOf({ lease, ttl, expiresAt, keepLifetime }: LifetimeOptions): LeaseBinding {
  if (lease !== undefined) return { leaseId: lease };
  if (ttl !== undefined) return { ttlMs: ttl };
  if (expiresAt !== undefined) return { expiresAt };
  return keepLifetime === true ? { keepLifetime } : {};
}
