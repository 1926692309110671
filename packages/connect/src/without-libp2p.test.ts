import { expect, test } from "vitest";
import { createLibp2pNode } from "./without-libp2p.ts";

function dial(address: string): Promise<unknown> {
  return createLibp2pNode().backend.dial(address, undefined, new AbortController().signal);
}

test.each(["/ip4/127.0.0.1/tcp/7600/ws", "/ip4/127.0.0.1/udp/7600/quic-v1"])(
  "a dial of %s is refused for good, with advice to use the full package",
  async (address) => {
    await expect(dial(address)).rejects.toMatchObject({
      code: "unsupported",
      message: expect.stringContaining('use the full package, "aspen"'),
      details: { address },
    });
  },
);
