/** Gives a ticket or a secret to the library in the wrong place, and looks for it in all that an error prints. */
import { inspect } from "node:util";
import { readSecretFile } from "@aspenjs/data-directory/internal/fs";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { expect, test } from "vitest";
import { linesRepeating, SAMPLE_SECRETS } from "@aspenjs/helpers/sample-secrets";
import { connect, open, openMemory, replicate, syncDocument } from "../src/index.ts";

type Calls = Record<string, (text: string) => Promise<unknown>>;

const { hex, base32, base64, ...tickets } = SAMPLE_SECRETS;
const FREE_TEXT = "correct horse battery staple, and further words";
const MACHINE = { initial: 0, apply: (state: number) => ({ state, result: 0 }) };
const directory = "never-created";

const AS_ADDRESS: Calls = {
  listen: (listen) => open({ directory, listen }),
  announce: (announce) => open({ directory, announce }),
  iroh: (iroh) => open({ directory, iroh }),
  peers: (text) => open({ directory, peers: [text] }),
  allowedOrigins: (text) => open({ directory, allowedOrigins: [text] }),
  "peers of replicate": (text) => replicate(MACHINE, { directory, peers: [text] }),
  endpoint: (endpoint) => connect("a ticket", { endpoint }),
};

const AS_OTHER_ARGUMENT: Calls = {
  open: (text) => open(text as never),
  "name of an option": (text) => open({ directory, [text]: true }),
  joinTicket: (text) => open({ directory, joinTicket: `${text}!` }),
  connect: (text) => connect(`${text}!`),
  "options of connect": (text) => connect("a ticket", text as never),
  openDocument: (text) => openDocument(text as never),
  syncDocument: (text) => syncDocument(text as never),
  "options of syncDocument": (text) => syncDocument(createMemoryDocument(), text as never),
  readSecretFile,
  async "name of a document"(text) {
    await using aspen = await openMemory();
    await aspen.documents.open(text).get("key");
  },
};

const AS_PATH: Calls = {
  "directory of open": (text) => open({ directory: text }),
  "directory of replicate": (text) => replicate(MACHINE, { directory: text }),
  "path of openDocument": (path) => openDocument({ path, ticket: "notes.sqlite" }),
};

test.each([
  { place: "an address", calls: AS_ADDRESS, secrets: [...Object.values(SAMPLE_SECRETS), FREE_TEXT] },
  { place: "another argument", calls: AS_OTHER_ARGUMENT, secrets: [hex, base32, base64, ...Object.values(tickets)] },
  { place: "a path", calls: AS_PATH, secrets: Object.values(tickets) },
])("a ticket or secret in place of $place is rejected, and not repeated", async ({ calls, secrets }) => {
  const leaks: string[] = [];
  for (const [name, call] of Object.entries(calls)) {
    for (const secret of secrets) {
      const error = await Promise.resolve(secret)
        .then(call)
        .then(
          () => expect.fail(`${name} is accepted`),
          (reason: unknown) => reason,
        );
      leaks.push(...linesRepeating(secret, inspect(error, { depth: 8 })).map((line) => `${name}: ${line}`));
    }
  }
  expect(leaks).toEqual([]);
});
