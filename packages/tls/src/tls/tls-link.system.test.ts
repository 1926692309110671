import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { TlsLink } from "./tls-link.ts";

async function socketPair(): Promise<{ near: Socket; far: Socket }> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const far = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [near] = await once(server, "connection");
  onTestFinished(() => {
    for (const socket of [near, far]) socket.destroy();
    server.close();
  });
  return { near, far };
}

/** Attaches a link to the socket. `all` resolves with the bytes that the link has delivered before its end. */
function receive(socket: Socket) {
  const chunks: Uint8Array[] = [];
  const { promise: all, resolve } = Promise.withResolvers<Buffer>();
  new TlsLink(socket, "peer", false).attach({
    onData: (bytes) => void chunks.push(bytes),
    onWritable: () => {},
    onClosed: () => resolve(Buffer.concat(chunks)),
  });
  return { chunks, all };
}

test("bytes that came before the link was attached are delivered first, and all bytes before the end", async () => {
  const { near, far } = await socketPair();
  const sent = randomBytes(4_000_000);
  far.end(sent);
  await expect.poll(() => near.readableLength).toBeGreaterThanOrEqual(near.readableHighWaterMark);
  expect((await receive(near).all).equals(sent)).toBe(true);
});

test("a chunk that arrives as the link is attached does not overtake those that wait", async () => {
  const { near, far } = await socketPair();
  far.write("first");
  await expect.poll(() => near.readableLength).toBe(5);
  const { all } = receive(near);
  // A TLS socket pushes several records in one turn of the event loop.
  near.push(Buffer.from(", second"));
  far.end();
  expect(String(await all)).toBe("first, second");
});

test("a paused socket delivers nothing until it is resumed", async () => {
  const { near, far } = await socketPair();
  const { chunks, all } = receive(near);
  near.pause();
  far.end("late");
  await expect.poll(() => near.readableLength).toBe(4);
  expect(chunks).toEqual([]);
  near.resume();
  expect(String(await all)).toBe("late");
});
