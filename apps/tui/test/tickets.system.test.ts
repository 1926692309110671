/** Every screen with every kind of ticket, in a real terminal of 80 x 24, against a real cluster. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { coordinate } from "@aspenjs/coordination";
import { amount } from "@aspenjs/helpers/amount";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { TAB_KEYS, tabsOf } from "../src/state/dashboard-model.ts";
import { SCREENS } from "../src/screens/screens.ts";
import { LocalCluster } from "./local-cluster.ts";
import { TMUX_PROBLEM, TmuxTerminal } from "./tmux-terminal.ts";

const START_MS = 120_000;
const NAMES = tabsOf(SCREENS).map(({ name }) => name);
const CLAIMS = /\bgone\b|writes fail|aspen-node recover|healthy|no leader/;

const FOR_ALL_KEYS: Readonly<Record<string, RegExp>> = {
  cluster: /^1 +\S+ +(leader|follower) .* 127\.0\.0\.1:\d+$[^]*all members are healthy/m,
  activity: /Write latency p50/,
  keys: /^all keys[^]*^other\/ \(1\)[^]*^shop\/ /m,
  sql: /sql>/,
  leases: /^LEASE +LEFT/m,
  log: /set other\/secret/,
  events: /leads/,
  blobs: /complete 1 \(/,
  documents: /ada\/title Trees\n.*bob\/title Bushes/,
  locks: /^everybody +lock/m,
  queues: /^everybody +1 /m,
  services: /no service has an instance in coordination\//,
};

const FOR_PREFIXES: Readonly<Record<string, RegExp>> = {
  ...FOR_ALL_KEYS,
  keys: /^keys of this ticket +1 here.*\nshop\/ \(\d+\)/m,
  leases: /may not list leases[^]*aspen cluster ticket/,
  log: /set shop\/tea/,
  blobs: /no blobs that this ticket reaches/,
  documents: /ada\/title Trees/,
  locks: /^shoppers +lock/m,
  queues: /^shoppers +1 /m,
  services: /no service has an instance in shop\/coordination\//,
};

let cluster: LocalCluster;
let terminal: TmuxTerminal;
const closers: (() => Promise<void>)[] = [];

beforeAll(async () => {
  if (TMUX_PROBLEM !== undefined) return;
  cluster = await LocalCluster.start();
  const { store, blobs, documents } = cluster.client;
  await blobs.add(Buffer.from("a film"), { tag: "films/1" });
  await documents.create("notes");
  await documents.open("notes").put("ada/title", Buffer.from("Trees"));
  await documents.open("notes").put("bob/title", Buffer.from("Bushes"));
  for (const [prefix, name] of [
    ["coordination/", "everybody"],
    ["shop/coordination/", "shoppers"],
  ] as const) {
    const coordination = coordinate(store, { prefix, ttlMs: 600_000 });
    closers.push(() => coordination.close());
    await coordination.lock(name);
    await coordination.queue<string>(name).add("a job");
  }
}, START_MS);

afterEach(() => terminal?.close());

afterAll(async () => {
  if (TMUX_PROBLEM !== undefined) return;
  for (const close of closers) await close();
  await cluster.stop();
}, START_MS);

/** The directory of the file is not that of `aspen up`, so the dashboard finds no logs, as with a real service. */
async function useTicket(ticket: string): Promise<void> {
  await writeFile(join(cluster.elsewhere, "ticket"), ticket, { mode: 0o600 });
}

async function open(ticket: string): Promise<void> {
  await useTicket(ticket);
  const programArguments = ["--ticket-file", "ticket"];
  terminal = new TmuxTerminal({ columns: 80, rows: 24, workingDirectory: cluster.elsewhere, programArguments });
  await terminal.shows(/^aspen \S+ +healthy +leader \d \(/, START_MS);
}

/** Opens each screen, waits for its content, and checks that it shows nothing that is `forbidden`. */
async function visitAll(contentOf: (name: string) => RegExp | undefined, forbidden: RegExp): Promise<void> {
  for (const [at, name] of NAMES.entries()) {
    const key = TAB_KEYS[at] ?? "";
    terminal.press(key);
    await terminal.showsSelected(`${key} `);
    await terminal.shows(contentOf(name) ?? /a pattern for this screen/);
    expect(terminal.text, name).not.toMatch(forbidden);
  }
  terminal.press("1");
}

const TICKETS = [
  { kind: "read access", access: "read", keyPrefixes: [], refusal: /needs admin access, and the ticket has read/ },
  { kind: "write access", access: "write", keyPrefixes: [], refusal: /needs admin access, and the ticket has write/ },
  { kind: "admin access", access: "admin", keyPrefixes: [], refusal: /has a snapshot up to/ },
  {
    kind: "key prefixes",
    access: "admin",
    keyPrefixes: ["shop/", "documents/notes/ada/"],
    refusal: /needs a ticket without key prefixes; "aspen cluster ticket" issues another/,
  },
] as const;

// The long tier runs all four. The short run has the two tickets that allow the least.
test
  .skipIf(TMUX_PROBLEM !== undefined)
  .each(amount<readonly (typeof TICKETS)[number][]>({ small: [TICKETS[0], TICKETS[3]], large: TICKETS }))(
  "every screen works with a ticket that has $kind",
  async ({ access, keyPrefixes, refusal }) => {
    for (const key of ["shop/tea", "other/secret"]) {
      await cluster.client.store.write({ kind: "set", key, value: Buffer.from("green") });
    }
    const isLimited = keyPrefixes.length > 0;
    await open(await cluster.client.issueTicket({ access, ...(isLimited && { keyPrefixes }) }));
    const contents = isLimited ? FOR_PREFIXES : FOR_ALL_KEYS;
    await visitAll((name) => contents[name], isLimited ? /reading|not read|other\/|bob\// : /reading|not read/);
    terminal.press("3", "/", "e", "a");
    await terminal.shows(/found in .*\n[^]*shop\/tea/);
    terminal.press("Enter", "4");
    terminal.type("SELECT count(*) AS n FROM kv WHERE large_value IS NULL AND value_text = 'green'");
    terminal.press("Enter");
    await terminal.shows(isLimited ? /^n\n1$/m : /^n\n2$/m);
    terminal.press("Escape");
    await terminal.shows(/at revision \d+$/m);
    terminal.press("1", "w", "s");
    if (access === "admin") {
      await terminal.shows(/Node 1 \(\S+\) at 127\.0\.0\.1:\d+ writes/);
      terminal.press("y");
    }
    await terminal.shows(refusal);
  },
);

test.skipIf(TMUX_PROBLEM !== undefined)(
  "UC2: with an expired or revoked ticket, every screen asks for a new one",
  async () => {
    const first = await cluster.client.issueTicket({ access: "read" });
    await open(first);
    await cluster.client.revokeTicket(first);
    await terminal.shows(/The ticket is refused: the ticket was revoked/);
    await useTicket(await cluster.client.issueTicket({ access: "read", ttlMs: 4_000 }));
    await terminal.shows(/The ticket is refused: the ticket has expired/);
    await visitAll(() => /the ticket has expired[^]*aspen cluster ticket --access read/, CLAIMS);
    expect(terminal.output).not.toMatch(/\bgone\b|writes fail|aspen-node recover/);
    await useTicket(await cluster.client.issueTicket({ access: "read" }));
    await terminal.shows(/all members are healthy/);
  },
);

test.skipIf(TMUX_PROBLEM !== undefined)("a dashboard that reaches no node claims no outage on any screen", async () => {
  await open(await cluster.client.issueTicket({ access: "read" }));
  await cluster.signalNodes("SIGSTOP");
  try {
    await terminal.shows(/3 of 3 voters were not reached/);
    await visitAll(() => /no member is reached; what you see is/, new RegExp(`${CLAIMS.source}|reading|^no `, "m"));
  } finally {
    await cluster.signalNodes("SIGCONT");
  }
  await terminal.shows(/all members are healthy/, START_MS);
});

// This test is the last, because it ends the ticket of `cluster.client`.
test.skipIf(TMUX_PROBLEM !== undefined)(
  "a ticket whose secret was retired is refused, and no outage is claimed",
  async () => {
    await open(await cluster.client.issueTicket({ access: "read" }));
    for (const close of closers.splice(0)) await close();
    await cluster.rotateSecret();
    await terminal.shows(/The ticket is refused: the ticket was not signed by this cluster/);
    expect(terminal.output).not.toMatch(/\bgone\b|writes fail|aspen-node recover/);
  },
);
