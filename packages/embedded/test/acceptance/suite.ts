/** One suite for the remote, the embedded and the in-memory client. All cases of one kind share a store. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { keyValueStoreCases } from "@aspenjs/store-tests";
import { afterAll, beforeAll, describe, test } from "vitest";
import { connect, connectLazily, open, openLazily, openMemory } from "../../src/index.ts";
import { clientCase, DEADLINE_MS, type ClientCase, type ClientSubject } from "./client-case.ts";
import { featureCases } from "./feature-cases.ts";
import { keyCases } from "./key-cases.ts";

/** Disposes of the resource after the last case. */
type Keep = <Resource extends AsyncDisposable>(resource: Resource) => Resource;

async function openOnDisk(keep: Keep, start: typeof open | typeof openLazily = open) {
  const directory = await mkdtemp(join(tmpdir(), "aspen-acceptance-"));
  keep({ [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) });
  return keep(await start({ directory, listen: "127.0.0.1:0", callDeadlineMs: DEADLINE_MS }));
}

const connectBy = (ticket: string) => connect({ ticket, deadlineMs: DEADLINE_MS });

const SUBJECTS = {
  async connect(keep) {
    const ticket = await (await openOnDisk(keep)).issueTicket({ access: "admin" });
    return { aspen: keep(await connectBy(ticket)), connect: connectBy, openOwn: () => connectBy(ticket), pass: sleep };
  },
  async open(keep) {
    return { aspen: await openOnDisk(keep), connect: connectBy, openOwn: () => openOnDisk(keep), pass: sleep };
  },
  async openLazily(keep) {
    const openOwn = () => openOnDisk(keep, openLazily);
    const connectLater = async (ticket: string) => {
      const aspen = connectLazily({ ticket, deadlineMs: DEADLINE_MS });
      await aspen.ready();
      return aspen;
    };
    return { aspen: await openOwn(), connect: connectLater, openOwn, pass: sleep };
  },
  async openMemory(keep) {
    const aspen = keep(await openMemory());
    return { aspen, connect: (ticket) => aspen.connect({ ticket }), openOwn: openMemory, pass: aspen.clock.advance };
  },
} satisfies Record<string, (keep: Keep) => Promise<ClientSubject>>;

export const clientCases: readonly ClientCase[] = [...keyCases, ...featureCases];

/** These count revisions. A node on disk takes one for its registry once a minute, so a case that this hits is repeated. */
export const storeCases: readonly ClientCase[] = keyValueStoreCases.map(({ name, run }) =>
  clientCase(name, async ({ aspen, pass }) => {
    const subject = { store: aspen.store, pass, hasLargeValues: true };
    const registry = async (): Promise<string> => JSON.stringify(await aspen.listNodes());
    const before = await registry();
    try {
      await run(subject);
    } catch (error) {
      if ((await registry()) === before) throw error;
      await run(subject);
    }
  }),
);

export function describeClient(kind: keyof typeof SUBJECTS, cases: readonly ClientCase[]): void {
  describe(`the client of ${kind}`, () => {
    const resources: AsyncDisposable[] = [];
    let subject: ClientSubject;

    beforeAll(async () => {
      subject = await SUBJECTS[kind]((resource) => {
        resources.unshift(resource);
        return resource;
      });
    });
    afterAll(async () => {
      for (const resource of resources) await resource[Symbol.asyncDispose]();
    });

    cases.forEach(({ name, run }, number) => test(name, () => run(subject, `case-${number}-x`)));
  });
}
