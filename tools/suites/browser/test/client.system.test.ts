/** `connect` in a page, against node processes. */
import { encodeClientTicket } from "@aspenjs/protocol";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./client.page.ts";

const SCRIPT = new URL("client.page.ts", import.meta.url);
const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) as string });

browserTest("a page and a worker have the whole client, and refusals say what to do", async (browsers) => {
  const site = await browsers.site<typeof Page>(SCRIPT);
  const [cluster, profile] = await Promise.all([
    browsers.cluster(1, ["--allowed-origins", site.url]),
    browsers.profile(),
  ]);
  const { client, processes } = cluster;
  const tab = await profile.open(site);

  const tcp = processes.ticket([processes.node(1).address]);
  await expect(tab.call("start", tcp)).rejects.toMatchObject(refusal("unsupported", "only over WebSockets"));
  await expect(tab.call("start", undefined)).rejects.toMatchObject(refusal("invalid_request", "no default ticket"));
  const { peerId } = await generateIdentity();
  const addresses = cluster.addresses.map((address) => address.replace(/[^/]+$/, peerId));
  const claims = { id: "00".repeat(16), clusterId: "other", addresses, keyPrefixes: [], expiresAtMs: undefined };
  const ofOthers = encodeClientTicket({ ...claims, access: "read" }, processes.secret.ticketKey());
  await expect(tab.call("start", ofOthers, 3_000)).rejects.toMatchObject(refusal("unavailable", "has not proven"));
  const expired = await client.issueTicket({ access: "read", ttlMs: 1 });
  await expect(tab.call("start", expired)).rejects.toMatchObject(refusal("unauthorized", "issue a new one"));
  expect(await tab.call("startNodes")).toEqual(Array(3).fill(expect.stringContaining("needs Node.js")));
  const foreign = await profile.open<typeof Page>(site.url.replace("127.0.0.1", "localhost"));
  await expect(foreign.call("start", cluster.ticket())).rejects.toMatchObject(refusal("forbidden", "allowed-origins"));
  await foreign.close();

  // This ticket has the TCP address too.
  const ticket = await client.issueTicket({ access: "write" });
  await tab.call("start", ticket);
  await tab.call("put", "greeting", "grüße 🌲");
  expect(await client.get("greeting")).toBe("grüße 🌲");
  expect(await tab.call("getInWorker", ticket, "greeting")).toBe("grüße 🌲");
  await tab.call("countTogether", "count", 10);
  expect(await tab.call("get", "count")).toBe("10");
  expect(await tab.call("copyLargeValue", "large")).toEqual([true, true]);
  await tab.call("takeLock", "editor", 60_000);
  expect(await client.tryLock("editor")).toBeUndefined();
  await tab.call("releaseLock");
  expect(await client.tryLock("editor")).toBeDefined();
  await tab.call("close");
});

browserTest("a page with a function for its ticket outlives each ticket", async (browsers) => {
  const site = await browsers.site<typeof Page>(SCRIPT);
  const [{ client }, profile] = await Promise.all([browsers.cluster(), browsers.profile()]);
  const tab = await profile.open(site);
  let issuedCount = 0;
  await tab.page.exposeFunction("issueTicket", () => {
    issuedCount += 1;
    return client.issueTicket({ access: "write", keyPrefixes: ["log/"], ttlMs: 4_000 });
  });
  await tab.call("startWithRenewal");
  await tab.call("follow", "log/");
  // The page makes no call meanwhile, so the node ends its watch each time.
  await expect.poll(() => issuedCount, { timeout: 60_000 }).toBeGreaterThanOrEqual(3);
  await tab.call("put", "log/1", "v");
  const followed = { changes: ["log/1"], mirrored: ["log/1"] };
  await expect.poll(() => tab.call("followed"), { timeout: 60_000 }).toEqual(followed);
});
