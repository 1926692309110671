import { AspenError } from "@aspenjs/runtime";
import { afterEach, expect, test } from "vitest";
import { EXPOSITION_CONTENT_TYPE } from "../exposition.ts";
import { serveMetrics, type MetricsServer } from "./metrics-server.ts";

let server: MetricsServer | undefined;

afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function served(read: () => Promise<string>): Promise<string> {
  server = await serveMetrics({ port: 0, read });
  return server.url;
}

test("every scrape reads the metrics, and concurrent scrapes share one reading", async () => {
  let readings = 0;
  let running = 0;
  const url = await served(async () => {
    readings += 1;
    running += 1;
    expect(running).toBe(1);
    await new Promise((resolve) => setTimeout(resolve, 50));
    running -= 1;
    return `aspen_x ${readings}\n`;
  });
  const scrapes = await Promise.all(Array.from({ length: 10 }, () => fetch(url)));
  expect(scrapes.map(({ status }) => status)).toEqual(Array.from({ length: 10 }, () => 200));
  const before = readings;
  const later = await fetch(url);
  expect(later.headers.get("content-type")).toBe(EXPOSITION_CONTENT_TYPE);
  expect(await later.text()).toBe(`aspen_x ${before + 1}\n`);
});

test("an AspenError gives status 503 and its message, any other error status 500 without details", async () => {
  let failure: Error = new AspenError("unavailable", "no node answers");
  const url = await served(() => Promise.reject(failure));
  const expected = await fetch(url);
  expect([expected.status, await expected.text()]).toEqual([503, "unavailable: no node answers\n"]);
  failure = new Error("a secret");
  const unexpected = await fetch(url);
  expect([unexpected.status, await unexpected.text()]).toEqual([500, "internal error\n"]);
});

test("other paths get status 404, and methods other than GET and HEAD get 405", async () => {
  const url = await served(async () => "");
  expect((await fetch(new URL("/", url))).status).toBe(404);
  expect((await fetch(url, { method: "POST", body: "x" })).status).toBe(405);
  expect((await fetch(url, { method: "HEAD" })).status).toBe(200);
});

test("a port that is in use is named in the error", async () => {
  const url = await served(async () => "");
  const port = Number(new URL(url).port);
  await expect(serveMetrics({ port, read: async () => "" })).rejects.toMatchObject({
    code: "unavailable",
    message: `cannot listen on port ${port}`,
  });
});
