import { assertLeaseId, assertUserKey, writeRefusalError } from "@aspenjs/kv/internal";
import { writeRequestCells } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Handlers } from "../../foundation/request-handlers.ts";
import { LeaseAccess } from "../leases/lease-access.ts";
import type { LeaseKeeper } from "../leases/lease-keeper.ts";
import { acceptBatch } from "./accept-batch.ts";
import { acceptWrite, type WriteDeps } from "./accept-write.ts";

export interface WriteHandlerDeps extends WriteDeps {
  readonly leases: LeaseKeeper;
}

/** Creates the handlers of the requests that change the state, and so go through consensus. */
export function writeHandlers(deps: WriteHandlerDeps): Handlers<"writes"> {
  const { state, unfenced, fence, leases, sessions } = deps;
  return {
    write: ({ session, command }, { incoming, ticket }) =>
      acceptWrite(deps, { session, command, cells: writeRequestCells(incoming.body), ticket, mayShareEntry: false }),
    writeBatch: ({ items }, { ticket }) => acceptBatch(deps, items, ticket),
    async openSession(_request, { ticket }) {
      const result = await unfenced.propose({ kind: "openSession" });
      if (result.kind === "sessionOpened") return sessions.numberFor(result.sessionId, ticket.keyPrefixes);
      throw new AspenError("internal", `opening a session ended as ${result.kind}`);
    },
    async closeSession({ session }, { ticket }) {
      return unfenced.propose({ kind: "closeSession" }, await sessions.resolve(session, ticket.keyPrefixes));
    },
    async setLifetime({ key, modRevision, ttlMs }) {
      assertUserKey(key);
      await state.freshen("linearizable");
      const entry = state.machine.get(key);
      if (entry?.modRevision !== modRevision) return false;
      // The value may be a reference to a blob. It needs no check, because the swap succeeds only while the key still
      // has that value.
      const swap = {
        kind: "compareAndSwap",
        key,
        value: entry.value,
        expected: { kind: "modRevision", modRevision },
      } as const;
      deps.space?.admitWrite(swap, entry.value.byteLength);
      const outcome = await state.propose(ttlMs === undefined ? swap : { ...swap, ttlMs });
      if (outcome.kind === "refused") throw writeRefusalError(outcome.reason);
      return outcome.kind === "written" && outcome.result.kind === "compare" && outcome.result.outcome === "ok";
    },
    async keepLeaseAlive({ leaseId }, { ticket }) {
      assertLeaseId(leaseId);
      // Renewals share entries that the leader proposes itself, so they do not pass the fence.
      if (fence.isClosed) await fence.admit();
      await new LeaseAccess(state, ticket.keyPrefixes).assertUsable(leaseId);
      const status = await leases.keepAlive(leaseId);
      if (fence.isClosed) fence.assertNotRejecting();
      return status;
    },
  };
}
