/** A plain copy over one libp2p stream with default settings, from file to file, without any hash. */
import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { tcp } from "@libp2p/tcp";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p } from "libp2p";

const PROTOCOL = "/bench/copy/1";
const CHUNK_BYTES = 65_536;

const createNode = () =>
  createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
  });

export async function serve(_directory, file) {
  const node = await createNode();
  await node.handle(PROTOCOL, async (stream) => {
    for await (const chunk of createReadStream(file, { highWaterMark: CHUNK_BYTES })) {
      if (!stream.send(chunk))
        await new Promise((resolve) => stream.addEventListener("drain", resolve, { once: true }));
    }
    await stream.close();
  });
  return node.getMultiaddrs()[0].toString();
}

export async function fetch(_directory, address, target) {
  const node = await createNode();
  return async () => {
    const stream = await node.dialProtocol(multiaddr(address), PROTOCOL);
    const handle = await open(target, "w");
    for await (const data of stream) {
      const pieces = data instanceof Uint8Array ? [data] : [...data];
      await handle.writev(pieces);
    }
    await handle.datasync();
    await handle.close();
  };
}
