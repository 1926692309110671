import { notLeaderError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Needs } from "../../foundation/feature.ts";
import type { Handlers } from "../../foundation/request-handlers.ts";
import type { BackupRequests } from "./automatic/backup-requests.ts";

interface BackupHandlerDeps extends Needs<"identity" | "backups" | "keyring" | "raft" | "state"> {
  /** `undefined` on a node without a destination. */
  readonly requests: BackupRequests | undefined;
  readonly replacement: { readonly isReplaced: boolean };
}

/**
 * Creates the handlers for `aspen cluster backup DESTINATION`. Only the leader responds, because its settings count.
 */
export function backupHandlers(deps: BackupHandlerDeps): Pick<Handlers, "describeBackups" | "requestBackup"> {
  const { identity, backups, keyring, raft, state, requests, replacement } = deps;
  const assertLeader = (): void => {
    if (raft.view.role !== "leader") throw notLeaderError(raft.view.leader);
  };
  return {
    async describeBackups() {
      assertLeader();
      // A backup that begins after this read has every write that was acknowledged before the request.
      await state.freshen("linearizable");
      keyring.refresh();
      const { seriesId, begun } = requests?.latest ?? {};
      const secrets = { secretName: keyring.preferred.name, secrets: keyring.names };
      return { clusterId: identity.clusterId, location: backups?.destination.location, seriesId, begun, ...secrets };
    },
    requestBackup({ after }) {
      assertLeader();
      if (requests === undefined) {
        throw new AspenError(
          "conflict",
          "the leader has no destination; give every node the same settings for backups",
        );
      }
      if (replacement.isReplaced) {
        const problem = "a restore has replaced this cluster, so it writes nothing to its destination";
        throw new AspenError("conflict", `${problem}; give the name of a file`);
      }
      return requests.request(after);
    },
  };
}
