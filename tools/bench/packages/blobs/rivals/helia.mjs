/** Helia with blocks on the disk. It connects to nothing but the other node: no bootstrap peers, no HTTP gateways. */
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { withBitswap } from "@helia/bitswap";
import { withLibp2pLight } from "@helia/libp2p";
import { unixfs } from "@helia/unixfs";
import { identify } from "@libp2p/identify";
import { tcp } from "@libp2p/tcp";
import { multiaddr } from "@multiformats/multiaddr";
import { FsBlockstore } from "blockstore-fs";
import { createHeliaLight } from "helia";
import { CID } from "multiformats/cid";

async function createNode(directory) {
  const blockstore = new FsBlockstore(join(directory, "blocks"));
  await blockstore.open();
  const light = withLibp2pLight(createHeliaLight({ blockstore }), {
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify() },
  });
  const helia = withBitswap(light);
  await helia.start();
  return helia;
}

export async function serve(directory, file) {
  const helia = await createNode(directory);
  const cid = await unixfs(helia).addByteStream(createReadStream(file));
  return `${helia.libp2p.getMultiaddrs()[0].toString()} ${cid.toString()}`;
}

export async function fetch(directory, address) {
  const helia = await createNode(directory);
  const [peer, cid] = address.split(" ");
  return async () => {
    await helia.libp2p.dial(multiaddr(peer));
    // Reading the file fetches all of its blocks into the local store.
    for await (const bytes of unixfs(helia).cat(CID.parse(cid))) void bytes;
  };
}
