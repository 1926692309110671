import { expect, test } from "vitest";
import { explainOwnAddresses } from "./own-addresses.ts";

const [LOOPBACK, LAN, OTHER] = ["127.0.0.1", "192.0.2.1", "192.0.2.2"].map((host) => `/ip4/${host}/tcp/7600`);
const at = (address, kind = "unreachable") => ({ address, kind });

function explain(settings, listed = []) {
  const { listen, announce = [] } = settings;
  const addresses = announce.length > 0 ? announce : listen;
  const own = { announce, addresses, dhtListen: [], isSearching: false, peers: [], misleading: [], ...settings };
  return explainOwnAddresses(own, listed).join("; ");
}

test.each([
  ["listens only on loopback (127.0.0.1:7600)", { listen: [LOOPBACK], isSearching: true }, []],
  ["listens only on loopback ([::1]:7600)", { listen: ["/ip6/::1/tcp/7600"], peers: [OTHER] }, []],
  ["listens only on loopback", { listen: [LOOPBACK] }, [at(LAN), at(OTHER, "node")]],
  ["listens only on loopback", { listen: [LOOPBACK], announce: [LAN] }, [at(LAN, "self"), at(OTHER)]],
  // Debian gives the name of the machine a loopback address.
  ["loopback (127.0.1.1:7600)", { listen: ["/dns/a/tcp/7600"], addresses: ["/ip4/127.0.1.1/tcp/7600"] }, [at(OTHER)]],
  ["announces only loopback", { listen: [LAN], announce: [LOOPBACK], isSearching: true }, []],
  ["listens only on IPv4", { listen: [LAN] }, [at("/ip6/fd00::2/tcp/7600")]],
  ["0.0.0.0:7600, which names no machine", { listen: [LAN], announce: ["/ip4/0.0.0.0/tcp/7600"] }, [at(OTHER)]],
  ["the DHT only on loopback", { listen: [LAN], dhtListen: [LOOPBACK], isSearching: true }, []],
  [
    "announces 192.0.2.2:7600, and does not reach itself",
    { listen: [LAN], announce: [OTHER], misleading: [OTHER] },
    [],
  ],
  ["which listens on 192.0.2.1:7600", { listen: [LAN] }, [at("/ip4/192.0.2.1/tcp/7601"), at(OTHER, "node")]],
])("a waiting node explains what is wrong with its own addresses: %s", (sentence, settings, listed) => {
  expect(explain(settings, listed)).toContain(sentence);
});

test.each([
  ["all nodes are on one machine", { listen: [LOOPBACK] }, [at(LOOPBACK, "self"), at("/dns/localhost/tcp/7601")]],
  ["it also listens elsewhere", { listen: [LAN, LOOPBACK], isSearching: true }, []],
  ["a relay on its machine serves it", { listen: ["/ip4/127.0.0.1/tcp/7700/iroh"], isSearching: true }, []],
  ["its own entry has not been tried yet", { listen: [LAN] }, [at("/dns/a/tcp/7600", "unasked"), at(OTHER)]],
  ["its list leaves it out, and all others answer", { listen: [LAN] }, [at(OTHER, "node")]],
])("a node does not blame its addresses if %s", (_, settings, listed) => {
  expect(explain(settings, listed)).toBe("");
});
