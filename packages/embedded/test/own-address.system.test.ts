import { join } from "node:path";
import { expect, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

test("instances that listen only on WebSockets form a cluster from a list of names", async () => {
  const [root, ports] = [await scratchDirectory(), await freePorts(3)];
  const peers = ports.map((port) => `/dns4/localhost/tcp/${port}/ws`);
  const instances = await Promise.all(
    ports.map((port) =>
      openForTest({
        directory: join(root, String(port)),
        listen: `/ip4/127.0.0.1/tcp/${port}/ws`,
        peers,
        secret: SECRET,
      }),
    ),
  );
  expect((await instances[0]?.cluster.currentState())?.membership.voters).toHaveLength(3);
});

test.each([
  ["listens on another port than its list says", false, "no address in peers leads to this node, which listens on"],
  ["announces a port that it does not listen on", true, "does not reach itself there; it listens on"],
])("an instance that %s names its own address while it waits", async (_, isAnnounced, sentence) => {
  const [listen = "", ...peers] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const said = Promise.withResolvers<string>();
  const opening = openForTest({
    directory: await scratchDirectory(),
    listen,
    peers,
    secret: SECRET,
    ...(isAnnounced && { announce: peers[0] }),
    onWaiting: (reason) => void (reason.includes(sentence) && said.resolve(reason)),
  });
  expect(await Promise.race([said.promise, opening])).toContain(`${sentence} ${listen}`);
});
