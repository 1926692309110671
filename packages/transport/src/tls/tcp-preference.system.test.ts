import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { expect, onTestFinished, test } from "vitest";
import { limits, type SessionBackend, type SessionLink } from "@aspenjs/tls/internal";
import { TcpPreference } from "./tcp-preference.ts";

const TCP = "/ip4/127.0.0.1/tcp/7600";
const { signal } = new AbortController();

/** A peer whose first TCP dial has failed. Its WebSocket port answers with the status, or closes the connection. */
async function afterFailedDial(status: number | undefined, tcp: "open" | "refused" | "silent") {
  const server = createServer((socket) => {
    socket
      .on("error", () => {})
      .once("data", () => socket.end(status === undefined ? "" : `HTTP/1.1 ${status} \r\n\r\n`));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const dialled: string[] = [];
  const dial: SessionBackend["dial"] = async (address, _expected, ended) => {
    const isFirst = dialled.push(address === TCP ? "tcp" : "ws") === 1;
    if (address === TCP && !isFirst && tcp === "silent") await once(ended, "abort");
    if (address === TCP && (isFirst || tcp !== "open")) throw new AspenError("unavailable", "refused");
    return { peerId: "peer" } as SessionLink;
  };
  const parts = { clock: createSystemClock(), random: createSystemRandom(), limits };
  const backend = new TcpPreference({ dial } as SessionBackend, parts);
  await expect(backend.dial(TCP, "peer", signal)).rejects.toThrow("refused");
  return { backend, dialled, address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}/ws` };
}

test.each([502, undefined])(
  "TD7: libp2p is not needed to find that a peer behind a proxy is down (%s)",
  async (status) => {
    const { backend, dialled, address } = await afterFailedDial(status, "refused");
    await expect(backend.dial(address, "peer", signal)).rejects.toMatchObject({ code: "unavailable" });
    expect(dialled).toEqual(["tcp"]);
  },
);

test.each([
  ["open", ["tcp", "tcp"]],
  ["refused", ["tcp", "tcp", "ws"]],
  ["silent", ["tcp", "tcp", "ws"]],
] as const)("TD7: when the peer answers and its TCP port is %s, the dials are %j", async (tcp, expected) => {
  const { backend, dialled, address } = await afterFailedDial(101, tcp);
  await backend.dial(address, "peer", signal);
  expect(dialled).toEqual(expected);
});

test("a probe tries exactly its address", async () => {
  const { backend, dialled, address } = await afterFailedDial(101, "open");
  await backend.probe(address, "peer", signal);
  expect(dialled).toEqual(["tcp", "ws"]);
});
