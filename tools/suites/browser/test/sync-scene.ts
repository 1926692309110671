import { expect } from "vitest";
import type { browserTest } from "./browser-test.ts";
import type * as Page from "./sync.page.ts";

/** The options for polling. The timeout should catch only a hang, because a busy machine can be many times slower. */
export const PATIENCE = { timeout: 60_000, interval: 50 };
export const MIB = 1_048_576;

type Browsers = Parameters<Parameters<typeof browserTest>[1]>[0];

export function serveSyncPage(browsers: Browsers) {
  return browsers.site<typeof Page>(new URL("sync.page.ts", import.meta.url));
}

/** A cluster with the document "notes", and the page that synchronizes it. */
export async function createScene(browsers: Browsers, nodeCount: number) {
  const [site, cluster] = await Promise.all([serveSyncPage(browsers), browsers.cluster(nodeCount)]);
  const { documents } = cluster.client;
  await documents.create("notes");
  const remote = documents.open("notes");
  const fingerprint = async () => (await documents.list())[0]?.fingerprint;
  const untilEqual = (
    replicas: readonly { call(name: "fingerprint"): Promise<string> }[],
    timeout = PATIENCE.timeout,
  ) => {
    const readAll = () => Promise.all([fingerprint(), ...replicas.map((replica) => replica.call("fingerprint"))]);
    return expect.poll(async () => new Set(await readAll()).size, { ...PATIENCE, timeout }).toBe(1);
  };
  return { site, cluster, remote, untilEqual };
}
