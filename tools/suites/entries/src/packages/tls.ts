import type { Transport } from "@aspenjs/ports";
import { createTlsTransport, generateIdentity } from "@aspenjs/tls";
import { subject, type Table } from "../table.ts";
import {
  ANY_PORT,
  commonOptions,
  connectedPeers,
  identities,
  OPEN_GATE,
  noneAt,
  systemPorts,
  TRANSPORT_DEFAULTS,
  UNCHECKED_METHODS,
} from "../transport-calls.ts";

const creation = subject({
  setUp: generateIdentity,
  calls: {
    createTlsTransport: {
      args: ({ privateKey }) => [
        { ...commonOptions(), ...systemPorts(), privateKey: privateKey.slice(), listen: [ANY_PORT] },
      ],
      run: (_world, options) => createTlsTransport(options),
      accepts: { ...TRANSPORT_DEFAULTS, ...noneAt("0.listen") },
      refused: () => [
        [{ gate: OPEN_GATE, listen: ["127.0.0.1:7000"] }],
        [{ gate: OPEN_GATE, limits: { bodyBytesMax: 2 ** 30 } }],
      ],
      dispose: (transport: Transport) => transport.stop(),
    },
    "createTlsTransport with a list of peers": {
      args: ({ peerId }) => [{ gate: [peerId] }],
      run: (_world, options) => createTlsTransport(options),
      refused: ({ peerId }) => [[{ gate: [`${ANY_PORT}/p2p/${peerId}`] }], [{ gate: [""] }]],
      dispose: (transport: Transport) => transport.stop(),
    },
  },
});

const peers = connectedPeers(() => () => createTlsTransport({ listen: [ANY_PORT], gate: OPEN_GATE }));

export default { subjects: { identities, creation, peers }, unchecked: UNCHECKED_METHODS } satisfies Table;
