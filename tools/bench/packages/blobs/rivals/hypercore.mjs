/** One Hypercore with blocks of 64 KiB, replicated over a TCP connection on loopback. */
import { createReadStream } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import Hypercore from "hypercore";

const BLOCK_BYTES = 65_536;
const AHEAD = 64;

export async function serve(directory, file) {
  const core = new Hypercore(join(directory, "core"));
  await core.ready();
  let batch = [];
  for await (const chunk of createReadStream(file, { highWaterMark: BLOCK_BYTES })) {
    batch.push(chunk);
    if (batch.length < AHEAD) continue;
    await core.append(batch);
    batch = [];
  }
  if (batch.length > 0) await core.append(batch);
  const server = createServer((socket) => {
    const replication = core.replicate(false);
    socket.pipe(replication).pipe(socket);
    socket.on("error", () => {});
    replication.on("error", () => {});
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `${server.address().port} ${core.key.toString("hex")} ${core.length}`;
}

export async function fetch(directory, address) {
  const [port, key, length] = address.split(" ");
  const core = new Hypercore(join(directory, "core"), Buffer.from(key, "hex"));
  await core.ready();
  return async () => {
    const socket = connect(Number(port), "127.0.0.1");
    const replication = core.replicate(true);
    socket.pipe(replication).pipe(socket);
    await core.download({ start: 0, end: Number(length) }).done();
  };
}
