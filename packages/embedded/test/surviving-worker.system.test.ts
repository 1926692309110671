/** An instance with `voter: false` outlives the voters, and the advice that their successors print is followed. */
import { expect, test } from "vitest";
import { recover } from "./damaged-node.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

test("its data is recovered, also from a cluster whose id does not follow from the secret", async () => {
  const [listen, ...peers] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const common = { peers, secret: SECRET, onWaiting: () => {} };
  const directory = await scratchDirectory();
  const startWorker = (more) => openForTest({ ...common, directory, listen, voter: false, ...more });
  const startEmpty = async (address, more) =>
    openForTest({ ...common, directory: await scratchDirectory(), listen: address, ...more });
  const startWeb = () => Promise.all(peers.map((address) => startEmpty(address)));

  const restored = await scratchDirectory();
  await (await openForTest({ directory: restored, secret: SECRET })).close();
  await recover(restored);
  const old = await Promise.all(peers.map((address, at) => startEmpty(address, at === 0 && { directory: restored })));
  const survivor = await startWorker();
  await survivor.put("order", "paid");
  await survivor.get("order");
  await Promise.all(old.map((aspen) => aspen.close()));

  const ending = new AbortController();
  const reasons = ["", "", ""];
  const waiting = Promise.allSettled(
    peers.map((address, at) =>
      startEmpty(address, { signal: ending.signal, onWaiting: (text) => (reasons[at] = text) }),
    ),
  );
  const advice = expect.stringMatching(`instance at ${listen} .*aspen-node recover --new-cluster`);
  await expect.poll(() => reasons, { timeout: 60_000 }).toEqual([advice, advice, advice]);
  ending.abort();
  await Promise.all([waiting, survivor.close()]);

  await recover(directory);
  const started = Promise.withResolvers();
  const [worker, web] = await Promise.all([
    startWorker({ onWaiting: started.resolve }),
    started.promise.then(startWeb),
  ]);
  expect(await web[0].text().get("order")).toBe("paid");
  await worker.put("order", "shipped");
  const { voters, learners } = (await worker.cluster.currentState()).membership;
  expect(new Set(voters)).toEqual(new Set(web.map(({ nodeId }) => nodeId)));
  expect(learners).toEqual([worker.nodeId]);
});

test("a caller that shares its directory adopts the option, and keeps it after a takeover", async () => {
  const [listen, ...peers] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const [directory, other] = [await scratchDirectory(), await scratchDirectory()];
  await expect(openForTest({ directory, voter: false })).rejects.toThrow("options.peers is missing");
  const web = await openForTest({ directory: other, listen: peers[0], peers, secret: SECRET });
  const first = await openForTest({ directory, shared: true, listen, peers, secret: SECRET, voter: false });
  const second = await openForTest({ directory, shared: true });
  await first.close();
  await second.put("a", "1");
  expect((await web.cluster.currentState()).membership).toMatchObject({
    voters: [web.nodeId],
    learners: [second.nodeId],
  });
});

test("it gives up the only vote to a single other instance", async () => {
  const [listen, ...peers] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const [directory, other] = [await scratchDirectory(), await scratchDirectory()];
  await (await openForTest({ directory, secret: SECRET })).close();
  const started = Promise.withResolvers();
  const [worker, web] = await Promise.all([
    openForTest({ directory, listen, peers, secret: SECRET, voter: false, onWaiting: started.resolve }),
    started.promise.then(() => openForTest({ directory: other, listen: peers[0], peers, secret: SECRET })),
  ]);
  expect((await worker.cluster.currentState()).membership).toMatchObject({
    voters: [web.nodeId],
    learners: [worker.nodeId],
  });
});
