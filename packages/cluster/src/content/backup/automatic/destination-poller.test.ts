import { createMemoryDestination } from "@aspenjs/data-directory";
import { lifeName, writeSmallFile } from "@aspenjs/data-directory/internal";
import { expect, test } from "vitest";
import { DestinationPoller } from "./destination-poller.ts";

const { signal } = new AbortController();
const [OWN, OTHER] = ["a".repeat(16), "b".repeat(16)];

test.each([
  ["the next poll finds a cluster that runs again, although only life files have changed", 1, 1],
  ["among 2,500 life files, which take three requests, the third poll finds that cluster", 2_500, 3],
])("%s", async (_name, fileCount, pollCount) => {
  const destination = createMemoryDestination();
  const renew = (seriesId: string, count: number) =>
    writeSmallFile(destination, lifeName({ seriesId, nodeId: 1, process: "0" }, count, "serving"), undefined, signal);
  const poller = new DestinationPoller();
  const findsOther = async () =>
    (await poller.list(destination, { seriesId: OWN, nodeIds: [1] }, signal)).some(({ id }) => id === OTHER);
  for (let count = 0; count < fileCount; count += 1) await renew(OWN, count);
  expect(await findsOther()).toBe(false);
  await renew(OTHER, 1);
  const found = [];
  for (let poll = 0; poll < 4; poll += 1) found.push(await findsOther());
  expect(found).toEqual([1, 2, 3, 4].map((poll) => poll >= pollCount));
});
