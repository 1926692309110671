import { generateIdentity } from "@aspenjs/tls";
import { PROMPT, addressOf, startEcho } from "@aspenjs/tls/internal/testing";
import { expect, onTestFinished, test } from "vitest";
import { LINK_KINDS, createLinkHarness } from "./link-kinds.ts";

test.each(Object.entries(LINK_KINDS))("a dial over %s that reaches another peer names that peer", async (_kind, at) => {
  const harness = createLinkHarness(at);
  const [client, server] = [await startEcho(harness, "client"), await startEcho(harness, "server")];
  onTestFinished(async () => void (await Promise.all([client.stop(), server.stop()])));
  const address = addressOf(server).replace(server.localPeerId, (await generateIdentity()).peerId);
  await expect(client.connect(address, PROMPT)).rejects.toMatchObject({
    code: "unavailable",
    details: { answeredBy: server.localPeerId },
  });
});
