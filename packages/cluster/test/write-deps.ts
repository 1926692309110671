/** Fakes of the parts of a node that `acceptWrite` and `acceptBatch` use. */
import { encodeValueBlob } from "@aspenjs/kv/internal";
import { decodeBatchItems, decodeLogCommand, stampLogCommand } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

export const FULL = new AspenError("resource_exhausted", "the disk is full");
export const BLOB = { hash: "ab".repeat(32), byteLength: 2_000_000 };
export const TICKET = { keyPrefixes: [] };

export const set = (key, valueBytes = 1) => ({ kind: "set", key, value: new Uint8Array(valueBytes) });
export const setBlob = (key) => ({ kind: "set", key, value: encodeValueBlob(BLOB) });
export const nameOf = (command) => command.key ?? command.kind;

/**
 * `proposed` has what has reached consensus, and `admitted` what the space guard was asked. The result of a write is its
 * name. The guard rejects keys that end with "full". The node translates session numbers by adding 100.
 */
export function createWriteDeps() {
  const proposed = [];
  const admitted = [];
  const state = {
    machine: { get: () => undefined, lease: () => undefined },
    async proposeGroup({ kind, bytes, writeCount, weight }) {
      const names = decodeBatchItems(bytes).map(({ command }) => nameOf(command));
      proposed.push({ names, kind, writeCount, weight, byteLength: bytes.byteLength });
      return names;
    },
    async proposeWrite(command, cells, mayShareEntry) {
      const { action, session } = decodeLogCommand(stampLogCommand(cells, 0));
      proposed.push({ names: [nameOf(action)], command, action, session, mayShareEntry });
      return nameOf(action);
    },
    async propose(action, session) {
      proposed.push({ names: [nameOf(action)], action, session });
      return nameOf(action);
    },
  };
  const deps = {
    state,
    unfenced: state,
    fence: { isClosed: false },
    sweeper: { noteWrite() {} },
    space: {
      admitWrite(command, byteLength) {
        admitted.push([nameOf(command), byteLength]);
        if (nameOf(command).endsWith("full")) throw FULL;
      },
    },
    sessions: { resolve: async (session) => ({ ...session, sessionId: session.sessionId + 100 }) },
    largeValues: { write: (_blobs, _ticket, propose) => propose() },
  };
  return { deps, proposed, admitted };
}
