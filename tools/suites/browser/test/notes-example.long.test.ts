import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { copyNotesOnSources, freePortFlags, startNotes, type NotesServer } from "../../../docs/manual/notes-example.ts";
import { browserTest } from "./browser-test.ts";

const MARKUP = `<img src=x onerror="throw 1"><b>x</b>`;
const SOON = { timeout: 60_000 };

/** @returns a function that starts the server, each time on the same ports and data */
async function prepareServer(): Promise<() => Promise<NotesServer>> {
  const project = mkdtempSync(join(tmpdir(), "aspen-notes-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const copy = copyNotesOnSources(project);
  const flags = await freePortFlags();
  return async () => {
    const server = await startNotes(copy, flags);
    onTestFinished(async () => void (await server.stop()));
    return server;
  };
}

async function add(page: Page, text: string): Promise<void> {
  await page.locator("main:not([inert]) #item").fill(text);
  await page.locator("#item").press("Enter");
  await expect.poll(() => itemsOf(page), SOON).toContain(text);
  await page.locator("#list[aria-busy=false]").waitFor();
}

async function type(page: Page, place: "Home" | "End", text: string): Promise<void> {
  await page.locator("#text").press(`Control+${place}`);
  await page.keyboard.insertText(text);
}

const itemsOf = (page: Page): Promise<string[]> => page.locator("#list span").allTextContents();
const textOf = (page: Page): Promise<string> => page.locator("#text").inputValue();
const reaches = (page: Page, kind: string): Promise<void> => page.locator(`#sync[data-kind=${kind}]`).waitFor();

browserTest("two people share the notes, also over a reload while the server is away", async (browsers) => {
  const startServer = await prepareServer();
  const server = await startServer();
  const [one, two] = await Promise.all([browsers.profile(), browsers.profile()]);
  const [{ page: left }, { page: right }] = await Promise.all([one.open(server.url), two.open(server.url)]);

  await add(left, MARKUP);
  await left.locator("#name").fill("<i>A</i>");
  await type(left, "End", `${MARKUP}🌲`);
  await expect.poll(() => itemsOf(right), SOON).toEqual([MARKUP]);
  await expect.poll(() => textOf(right), SOON).toBe(`${MARKUP}🌲`);
  await expect.poll(() => right.locator("#people").textContent(), SOON).toBe("<i>A</i>");
  await expect.poll(() => right.locator("#cursors div").textContent(), SOON).toBe(`${MARKUP}🌲<i>A</i>`);
  expect(await right.locator("img, #list b, span i").count()).toBe(0);

  // Both trees start with the same UTF-16 code unit.
  await left.keyboard.press("Shift+ArrowLeft");
  await left.keyboard.insertText("🌳");
  await expect.poll(() => textOf(right), SOON).toBe(`${MARKUP}🌳`);

  await left.evaluate(async () => void (await navigator.serviceWorker.ready));
  await expect.poll(() => left.evaluate(async () => (await caches.match("/"))?.ok), SOON).toBe(true);
  expect(await server.stop()).toBe(0);
  await Promise.all([reaches(left, "offline"), reaches(right, "offline")]);
  await type(left, "Home", "first ");
  await add(left, "from the left");
  await left.reload();
  await expect.poll(() => textOf(left), SOON).toBe(`first ${MARKUP}🌳`);
  await add(left, "after the reload");
  await type(right, "End", " last");
  await right.locator("#list input").check();

  await startServer();
  for (const page of [left, right]) {
    await expect.poll(() => itemsOf(page), SOON).toEqual([MARKUP, "from the left", "after the reload"]);
    await expect.poll(() => textOf(page), SOON).toBe(`first ${MARKUP}🌳 last`);
    await expect.poll(() => page.locator("#list :checked").count(), SOON).toBe(1);
    await reaches(page, "synced");
    expect(await page.locator("#problem span").textContent()).toBe("");
  }

  const tools = await (await two.context()).newCDPSession(right);
  await tools.send("Storage.clearDataForOrigin", { origin: server.url, storageTypes: "indexeddb" });
  await right.locator("#item").fill("not stored");
  await right.locator("#item").press("Enter");
  await expect.poll(() => right.locator("#problem span").textContent(), SOON).toContain("storage");
  await expect.poll(() => right.locator("#item").inputValue(), SOON).toBe("not stored");
  await reaches(right, "failed");

  const ticketFor = async (origin: string): Promise<number> =>
    (await fetch(`${server.url}/api/ticket`, { method: "POST", headers: { origin } })).status;
  expect([await ticketFor(server.url), await ticketFor("http://localhost:1")]).toEqual([200, 403]);
});
