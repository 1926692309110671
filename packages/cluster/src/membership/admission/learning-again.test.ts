import { ClusterSecret } from "@aspenjs/protocol";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { PeerDirectory } from "../../core/network/peer-directory.ts";
import { AdmissionService } from "./admission-service.ts";

const secret = ClusterSecret.generate(new SeededRandom(1));
const keyring = { accepted: [{ name: secret.name(), secret, admissionKey: secret.admissionKey() }], refresh() {} };

/** Connects nodes whose peer ids are their first cluster ids. Only the first node is empty. */
function connect(names: string[], stored = Promise.resolve()) {
  const handlers = new Map();
  return names.map((name, position) => {
    const identity = { nodeId: position + 1, clusterId: name };
    const learnClusterId = (clusterId) => Object.assign(identity, { clusterId }) && stored;
    const service = new AdmissionService({
      ...{
        identity,
        keyring,
        directory: new PeerDirectory(),
        random: new SeededRandom(position),
        logger: SILENT_LOGGER,
      },
      ...{ onAdmitted() {}, onMutuallyAdmitted() {} },
      learning: { store: { founding: "learned", learnClusterId }, isEmpty: () => position === 0, onLearned() {} },
      transport: {
        localPeerId: name,
        connectedPeers: names,
        handle: (_protocol, each) => handlers.set(name, each),
        request: (peerId, _protocol, body) => handlers.get(peerId).onRequest({ peerId: name, body }),
        disconnect: async () => {},
      },
    });
    return Object.assign(service, { identity });
  });
}

test.each([
  ["dials", 0, "restored"],
  ["is dialled", 1, "lost"],
])("an empty node that %s gives up the id of a lost cluster only if it may", async (_way, dialer, peerId) => {
  const nodes = connect(["lost", "restored"]);
  await expect(nodes[dialer].admit(peerId)).rejects.toMatchObject({ code: "forbidden" });
  nodes[0].mayLearnAgain = () => true;
  await nodes[dialer].admit(peerId);
  expect(nodes.map(({ identity }) => identity.clusterId)).toEqual(["restored", "restored"]);
});

test("a node that is storing one id neither takes another one nor rejects its sender", async () => {
  const stored = Promise.withResolvers<void>();
  const [empty, restored, other] = connect(["lost", "restored", "other"], stored.promise);
  empty.mayLearnAgain = () => true;
  const admission = restored.admit("lost");
  await createVirtualClock().advance(0);
  await expect(other.admit("lost")).rejects.toMatchObject({ code: "unavailable" });
  stored.resolve();
  expect(await admission).toMatchObject({ clusterId: "restored" });
});
