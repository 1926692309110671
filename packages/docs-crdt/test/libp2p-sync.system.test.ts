import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { expect, test } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";

const gate = { mayConnect: () => true, mayUse: () => true };

async function createPeer() {
  const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  const sync = new DocumentSync({ transport, clock: createSystemClock(), random: createSystemRandom() });
  await transport.start();
  return { transport, sync };
}

test("DY3: documents become equal over real connections", async () => {
  const [here, there] = [await createPeer(), await createPeer()];
  try {
    const document = createMemoryDocument();
    const copy = createMemoryDocument({ ticket: document.createTicket() });
    here.sync.add(document);
    there.sync.add(copy);
    await here.transport.connect(there.transport.addresses[0] ?? "", { deadlineMs: 30_000 });
    await copy.put("key", "value");
    const { value } = await document.changes().next();
    expect(value?.entry.key).toBe("key");
  } finally {
    for (const { transport, sync } of [here, there]) {
      sync.close();
      await transport.stop();
    }
  }
});
