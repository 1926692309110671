/** The option `backends`. `tools/suites/e2e` has the tests of clusters on a transport of the user. */
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { open, type OpenOptions } from "../src/index.ts";
import { openForTest, scratchDirectory, SECRET } from "./places.ts";

const source = (path: string): string => JSON.stringify(new URL(`../../${path}`, import.meta.url).href);
/** Lets a module import the sources of packages, although the shipped thread runs without the flags of the test. */
const SOURCES = `process.getBuiltinModule("node:module").registerHooks({
  resolve: (name, context, next) => next(name, { ...context, conditions: [...context.conditions, "@aspenjs/source"] }),
});`;
/** A log store whose segment files are in another folder than those of the built-in store. */
const LOG_STORE = `async ({ dataDirectory, ...identity }) => {
  const { openSegmentLogStore } = await import(${source("log-store/src/segments/index.ts")});
  const outcome = await openSegmentLogStore({ ...identity, directory: dataDirectory + "/mine" });
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  return outcome.store;
}`;
const NAMED = `export const logStore = ${LOG_STORE};`;

/** Writes a module into a folder whose name a URL must escape. */
async function placeWith(text: string, name = "backends.mjs") {
  const root = await scratchDirectory();
  const backends = join(root, "my 100% #1", name);
  await mkdir(dirname(backends), { recursive: true });
  await writeFile(backends, `${SOURCES}\n${text}`);
  return { directory: join(root, "data"), backends };
}

test.for<[string, string, string, (path: string) => OpenOptions["backends"]]>([
  ["a relative path to named exports", "backends.mjs", NAMED, (path) => relative(process.cwd(), path)],
  ["a URL of a default export", "backends.mjs", `export default { logStore: ${LOG_STORE} };`, pathToFileURL],
  [
    "the text of a URL of CommonJS",
    "backends.cjs",
    `exports.logStore = ${LOG_STORE};`,
    (path) => pathToFileURL(path).href,
  ],
])("%s gives the node its log store", async ([, name, text, given]) => {
  const { directory, backends } = await placeWith(text, name);
  await (await openForTest({ directory, backends: given(backends) })).put("greeting", "hello");
  expect(["mine", "log"].filter((folder) => existsSync(join(directory, folder)))).toEqual(["mine"]);
});

test.for([
  ["a misspelt name", "export const logstore = () => {}, transport = undefined;", "exports logstore;"],
  ["no export", "const logStore = () => {};", "exports nothing;"],
  ["a function as its default export", "export default () => {};", "exports default;"],
  ["an export that is no function", "export const transport = {};", "is not a function"],
  ["an error at its top level", 'throw new Error("no database");', "cannot be loaded: no database"],
  ["a missing import", 'import "./absent.js";', "absent.js"],
])("a module with %s is rejected before a directory is made", async ([, text, problem]) => {
  const place = await placeWith(text);
  await expect(open(place)).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.stringContaining(problem),
  });
  expect(existsSync(place.directory)).toBe(false);
});

test("a missing module, and options that do not fit the module, are rejected", async () => {
  const place = await placeWith(NAMED);
  const wrong: [object, string][] = [
    [{ backends: "./absent.js" }, `there is no file ${join(process.cwd(), "absent.js")}`],
    [{ backends: { logStore() {} } }, "the path or file URL of a module"],
    [{ backends: "" }, "the path or file URL of a module"],
    [{ backends: new URL("https://localhost/backends.js") }, "the path or file URL of a module"],
    [{ logStore: "lmdb" }, "both choose the log"],
    [{ listen: "/unix/a" }, "is not an address"],
    [{ peers: ["127.0.0.1:1"], secret: SECRET }, "options.listen is missing"],
  ];
  for (const [options, problem] of wrong) {
    const refusal = { code: "invalid_request", message: expect.stringContaining(problem) };
    await expect(open({ ...place, ...options })).rejects.toMatchObject(refusal);
  }
});

test.for([
  ["returns no log store", "export const logStore = () => ({ kind: 'opened' });", "invalid_request", "a LogStore"],
  ["returns no transport", "export const transport = () => {};", "invalid_request", "a Transport"],
  ["throws", "export const logStore = () => { throw new Error('down'); };", "unavailable", "has failed: down"],
  [
    "throws an AspenError of its own copy",
    `const { AspenError } = await import(${source("runtime/src/index.ts")});
     export const logStore = () => { throw new AspenError("disk_full", "no room"); };`,
    "disk_full",
    "no room",
  ],
  [
    "makes a transport with another key",
    `const { createLibp2pTransport, generateIdentity } = await import(${source("transport/src/libp2p/index.ts")});
     export const transport = async (context) => createLibp2pTransport({ ...context, ...(await generateIdentity()) });`,
    "invalid_request",
    "must use the peer id of context.privateKey",
  ],
])("a function of the module that %s fails the start", async ([, text, code, problem]) => {
  await expect(open(await placeWith(text))).rejects.toMatchObject({ code, message: expect.stringContaining(problem) });
});

test("the deadline of open ends the wait for a module that never finishes loading", async () => {
  const place = await placeWith("await new Promise(() => {});");
  await expect(open({ ...place, deadlineMs: 1_000 })).rejects.toMatchObject({ code: "timeout" });
});

test("a directory is rejected without its log store, and keeps its keys", async () => {
  const { directory, backends } = await placeWith(NAMED);
  const first = await openForTest({ directory, backends });
  await first.put("greeting", "hello");
  await first.close();
  const refusal = { code: "invalid_request", message: expect.stringContaining("the same backends as before") };
  await expect(open({ directory })).rejects.toMatchObject(refusal);
  expect(await (await openForTest({ directory, backends })).get("greeting")).toBe("hello");
});

test("a caller that shares the directory takes the node over with its backends", async () => {
  const { directory, backends } = await placeWith(NAMED);
  const first = await openForTest({ directory, backends, shared: true });
  const second = await openForTest({ directory, shared: true });
  await first.put("greeting", "hello");
  await first.close();
  expect(await second.get("greeting")).toBe("hello");
});
