import { AspenCommand } from "../../invocation/aspen-command.ts";
import { leaseGrantCommand } from "./grant.ts";
import { leaseKeepAliveCommand } from "./keep-alive.ts";
import { leaseListCommand } from "./list.ts";
import { leaseRevokeCommand } from "./revoke.ts";
import { leaseTtlCommand } from "./ttl.ts";

export function leaseCommand(): AspenCommand {
  return new AspenCommand("lease")
    .summary("manage leases")
    .description(
      "Manages leases. A lease is a time to live for the keys that are bound to it. When it expires or is revoked, all its\n" +
        "keys are deleted at one revision.",
    )
    .examples(
      "aspen lease grant 30s",
      ["aspen kv put member/7 here --lease 12", "the key is deleted when lease 12 ends"],
      ["aspen lease keep-alive 12", "until Ctrl-C"],
    )
    .subcommands(
      leaseGrantCommand(),
      leaseRevokeCommand(),
      leaseKeepAliveCommand(),
      leaseTtlCommand(),
      leaseListCommand(),
    );
}
