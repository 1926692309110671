/** The program that `notes-in-firefox.long.test.ts` runs. It has its own network namespace, so fixed ports are free. */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { copyNotesOnSources, startNotes } from "../../../docs/manual/notes-example.ts";
import { startFirefox, type FirefoxTab } from "../src/firefox.ts";

const ENTER = "\uE007";
const PAGE = "http://127.0.0.1:7680/";
const STATE = 'document.querySelector("#sync").dataset.kind';
const TEXT = 'document.querySelector("#text").value';
const ITEMS = '[...document.querySelectorAll("#list span")].map((item) => item.textContent).join()';

/**
 * Waits until the expression has the expected value in the tab. The limit is long, because Firefox delays reconnecting
 * a failed WebSocket by up to a minute.
 */
async function shows(tab: FirefoxTab, expression: string, expected: unknown): Promise<void> {
  const late = AbortSignal.timeout(150_000);
  for (; !late.aborted; await sleep(200)) if ((await tab.evaluate(expression)) === expected) return;
  assert.equal(
    await tab.evaluate(expression),
    expected,
    `${expression}: ${String(await tab.evaluate("document.body.innerText"))}`,
  );
}

async function type(tab: FirefoxTab, id: string, text: string, position = 0): Promise<void> {
  await shows(tab, 'document.querySelector("main").inert', false);
  await tab.evaluate(
    `{ const field = document.getElementById("${id}"); field.focus(); field.setSelectionRange(${position}, ${position}); }`,
  );
  await tab.type(text);
}

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"]);
const copy = copyNotesOnSources(process.cwd());
const server = await startNotes(copy, []);
const openWindow = await startFirefox(mkdtempSync(resolve("profile-")));
const left = await openWindow();
const right = await openWindow();
for (const tab of [left, right]) await tab.load(PAGE);

await type(left, "name", "Ada");
await type(left, "item", `online${ENTER}`);
await type(left, "text", "Trees");
await shows(right, ITEMS, "online");
await shows(right, TEXT, "Trees");
await shows(right, 'document.querySelector("#people").textContent', "Ada");

await shows(left, 'navigator.serviceWorker.ready.then(() => caches.match("/")).then((page) => page?.ok)', true);
assert.equal(await server.stop(), 0);
await shows(left, STATE, "offline");
await type(left, "text", "Old ");
await type(left, "item", `offline${ENTER}`);
await type(right, "text", " grow", 5);
await shows(left, ITEMS, "online,offline");
await shows(left, 'document.querySelector("#list").ariaBusy', "false");
await left.load(PAGE);
await shows(left, TEXT, "Old Trees");

await startNotes(copy, []);
for (const tab of [left, right]) {
  await shows(tab, TEXT, "Old Trees grow");
  await shows(tab, ITEMS, "online,offline");
  await shows(tab, STATE, "synced");
  await shows(tab, 'document.querySelector("#problem span").textContent', "");
}
// The exit also kills Firefox and the server, because they run in this program's PID namespace.
process.exit(0);
