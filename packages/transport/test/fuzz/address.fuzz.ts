import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { addressOfPeer, parseAddress, peerIdOfAddress, transportKindOf } from "../../src/libp2p/addresses.ts";
import { tcpAddressOf } from "@aspenjs/tls/internal/system";

const PEER = "12D3KooWGyWNaSeqmWSdx1rdeGKkWtnbAhwnFhnLkU2Wh9ZMRQKj";

export const target = defineTarget<string>({
  name: "transport/address",
  decodes: "a multiaddr and the peer that it names",
  covers: ["parseAddress"],
  frameBytesMax: 512,
  seeds: () =>
    [
      "/ip4/127.0.0.1/tcp/4001",
      `/ip4/127.0.0.1/tcp/4001/p2p/${PEER}`,
      "/ip6/::1/tcp/0",
      "/ip4/127.0.0.1/tcp/4001/ws",
      "/dns4/example.org/tcp/1",
      `/dns/a/tcp/65535/p2p-circuit/p2p/${PEER}`,
      "/unix/%2ftmp%2fsocket",
      "/memory/peer-1",
    ].map(bytesOf),
  dictionary: ["/ip4/", "/ip6/", "/tcp/", "/p2p/", "/dns/", "/unix/", "/ip6zone/", "/ipcidr/", "/certhash/", PEER].map(
    bytesOf,
  ),
  decode: throwing((bytes) => {
    const address = textOf(bytes);
    const kind = transportKindOf(parseAddress(address));
    const peerId = peerIdOfAddress(address);
    const direct = tcpAddressOf(address);
    if (direct !== undefined && (kind !== "tcp" || direct.peerId !== peerId)) throw new Error("two ways to read it");
    return addressOfPeer(address, peerId).toString();
  }, AspenError),
  encode: { form: "normal", write: bytesOf },
  canaries: [
    {
      name: "a WebSocket is dialled as a plain port",
      file: "packages/tls/src/links/tcp-address.ts",
      find: "))?$`",
      replace: "))?`",
    },
    {
      name: "the library's error escapes",
      file: "packages/transport/src/libp2p/addresses.ts",
      find: "  } catch (cause) {\n    throw new AspenError(",
      replace: "  } catch (cause) {\n    throw new TypeError(",
    },
  ],
});
