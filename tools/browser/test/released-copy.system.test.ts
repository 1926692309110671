import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./released-copy.page.ts";

/** It has a segment, later records with a deletion, and a large value. */
const DUMP = new URL("../../compatibility/releases/0.3.0/indexeddb.json.gz", import.meta.url);
const FINGERPRINT = "8761f3d3e905fd9426ce0b3c273d31cfe16d16e43e26c26b89a5d60a4f3d42ad";
const VALUES = {
  ...Object.fromEntries(Array.from({ length: 80 }, (_, page) => [`page/${page}`, String(page).padEnd(4_000, ".")])),
  title: "Trees",
  photo: "0123456789abcdef".repeat(10_000),
};

browserTest("release 0.3.0: its copy in IndexedDB has all of its values, and takes more", async (browsers) => {
  const site = await browsers.site<typeof Page>(new URL("released-copy.page.ts", import.meta.url));
  const tab = await (await browsers.profile()).open(site);
  const dump = gunzipSync(readFileSync(DUMP)).toString();
  await tab.call("loadDatabases", dump);
  expect((await tab.call("dumpDatabases")) === dump, "the databases are as the release left them").toBe(true);

  expect(await tab.call("read")).toEqual({ values: VALUES, fingerprint: FINGERPRINT });
  await tab.call("put", "title", "Forests");
  await tab.reload();
  expect((await tab.call("read")).values).toEqual({ ...VALUES, title: "Forests" });
});
