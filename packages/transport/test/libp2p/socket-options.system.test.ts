/** Node.js accepts options of sockets that some of its releases ignore, so this test looks at what reaches the system. */
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { withPair } from "@aspenjs/tls/internal/testing";
import { LINK_KINDS, createLinkHarness } from "./link-kinds.ts";

/** The native part of a TCP socket. */
interface TcpHandle {
  setNoDelay: (isOn: boolean) => number;
  getsockname: (address: Partial<AddressInfo>) => number;
}

async function handlePrototype(): Promise<TcpHandle> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const prototype = Object.getPrototypeOf(Reflect.get(server, "_handle")) as TcpHandle;
  await once(server.close(), "close");
  return prototype;
}

test.each(Object.entries(LINK_KINDS).filter(([kind]) => kind !== "QUIC"))(
  "both ends of a link over %s send without waiting for acknowledgements",
  async (_kind, addressAt) => {
    const setNoDelay = vi.spyOn(await handlePrototype(), "setNoDelay");
    onTestFinished(() => setNoDelay.mockRestore());

    await withPair(createLinkHarness(addressAt), {}, ({ server }) => {
      const serverPort = Number(server.addresses[0]?.split("/")[4]);
      const { calls, contexts } = setNoDelay.mock;
      const ends = contexts.flatMap((handle, position) => {
        const address: Partial<AddressInfo> = {};
        (handle as TcpHandle).getsockname(address);
        if (calls[position]?.[0] !== true || address.port === undefined) return [];
        return [address.port === serverPort ? "listener" : "dialer"];
      });
      expect(new Set(ends)).toEqual(new Set(["dialer", "listener"]));
      return Promise.resolve();
    });
  },
);
