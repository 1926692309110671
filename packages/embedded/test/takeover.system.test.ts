import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

/** Starts two voters, so that each is needed, and a guest that shares the directory of the first. */
async function neededVoter() {
  const root = await scratchDirectory();
  const peers = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const warnings = [];
  const note = ({ code, message }) =>
    void (code === "ASPEN_HAND_OVER" && message.includes(root) && warnings.push(message));
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  const options = { peers, secret: SECRET, shared: true, handOverMs: 2_000 };
  const [owner, other] = await Promise.all(
    peers.map((listen, index) => openForTest({ ...options, listen, directory: join(root, String(index)) })),
  );
  return { owner, other, warnings, guest: await openForTest({ directory: join(root, "0"), shared: true }) };
}

test("EN4: a needed voter leaves the hand-over to a caller that takes over, even if that closes at once", async () => {
  const { owner, guest, warnings } = await neededVoter();
  await Promise.all([owner.close(), guest.put("meanwhile", "written")]);
  expect(warnings).toEqual([]);
  await guest.close();
  await expect.poll(() => warnings).toContainEqual(expect.stringContaining("Keep this disk"));
});

test("a call that times out during a takeover says what the takeover waits for", async () => {
  const { owner, other, guest } = await neededVoter();
  await Promise.all([owner.close(), other.close()]);
  await expect(guest.get("a", { deadlineMs: 300 })).rejects.toThrow(/is being taken over.*: \w/);
});
