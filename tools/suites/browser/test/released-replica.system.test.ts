import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import type * as Page from "./released-replica.page.ts";

/** Each has a segment, later records with a deletion, and a large value. A story is a compacted text with a later edit. */
const REPLICAS = [
  { release: "0.3.0", story: "", fingerprint: "8761f3d3e905fd9426ce0b3c273d31cfe16d16e43e26c26b89a5d60a4f3d42ad" },
  {
    release: "0.4.0",
    story: "All trees grow",
    fingerprint: "1b729594c16b1de8ba873363f28d5d90471b357b883e7dea8700ae7b53a33bfd",
  },
  {
    release: "0.5.0",
    story: "All trees grow",
    fingerprint: "0ffdb3c253e434f605e147b8e1642710be798a88ad7883a56af103c44f7053ab",
  },
  {
    release: "0.6.0",
    story: "All trees grow",
    fingerprint: "f99c6aaea362b09e0a00e54c61d7dd712ed0756481c1a892d0dfa6cbec323433",
  },
  {
    release: "0.7.0",
    story: "All trees grow",
    fingerprint: "08ad1be66c3d639d3c21deca6739022feb5d4f7de71dc8e556fa6ddebec56277",
  },
  {
    release: "0.8.0",
    story: "All trees grow",
    fingerprint: "328fdb36cfc0d39555dd70ebe5c958562a93a4bc64fb829603665bbd9f05d0bc",
  },
];
const VALUES = {
  ...Object.fromEntries(Array.from({ length: 80 }, (_, page) => [`page/${page}`, String(page).padEnd(4_000, ".")])),
  title: "Trees",
  photo: "0123456789abcdef".repeat(10_000),
};

for (const { release, ...content } of REPLICAS) {
  browserTest(`release ${release}: its copy in IndexedDB has all of its values, and takes more`, async (browsers) => {
    const site = await browsers.site<typeof Page>(new URL("released-replica.page.ts", import.meta.url));
    const tab = await (await browsers.profile()).open(site);
    const file = new URL(`../../compatibility/releases/${release}/indexeddb.json.gz`, import.meta.url);
    const dump = gunzipSync(readFileSync(file)).toString();
    await tab.call("loadDatabases", dump);
    expect((await tab.call("dumpDatabases")) === dump, "the databases are as the release left them").toBe(true);

    expect(await tab.call("read")).toEqual({ values: VALUES, ...content });
    await tab.call("put", "title", "Forests");
    await tab.reload();
    expect((await tab.call("read")).values).toEqual({ ...VALUES, title: "Forests" });
  });
}
