import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { open } from "@aspenjs/embedded";
import { freePort } from "@aspenjs/helpers/free-ports";
import { beforeEach, expect, onTestFinished, test } from "vitest";

const PROGRAM = join(import.meta.dirname, "programs", "nestjs.ts");

let directory;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-"));
  onTestFinished(() => rm(directory, { recursive: true }));
});

function startApplication(kind, options) {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", PROGRAM, kind, JSON.stringify(options)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exit = once(child, "exit").then(([code, signal]) => code ?? signal);
  onTestFinished(() => child.kill("SIGKILL") && exit);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return { child, exit, lines, nextLine: async () => (await lines.next()).value };
}

async function terminateDuringJob({ child, exit, lines, nextLine }) {
  expect(await nextLine()).toBe("first started");
  child.kill("SIGTERM");
  expect(await Array.fromAsync(lines)).toEqual(["first finished", "database closed"]);
  expect(await exit).toBe("SIGTERM");
}

async function expectOnlySecondJob(aspen) {
  const mails = aspen.queue("mails");
  expect(await mails.counts()).toEqual({ waiting: 1, delayed: 0, active: 0, dead: 0 });
  expect((await mails.list("waiting")).jobs).toMatchObject([{ job: "second", attempts: 0 }]);
}

test("after SIGTERM, a job of 3 s finishes once, and a request in flight still adds its job", async () => {
  const application = startApplication("web", { open: { directory } });
  const answer = fetch(await application.nextLine()).then((response) => response.text());
  await terminateDuringJob(application);
  expect(await answer).toBe("added");
  await using aspen = await open({ directory });
  await expectOnlySecondJob(aspen);
});

test("a worker without HTTP connects by peers and secret, and finishes its job after SIGTERM", async () => {
  const listen = `127.0.0.1:${await freePort()}`;
  const secret = randomBytes(32).toString("hex");
  await using aspen = await open({ directory, listen, secret });
  await aspen.queue("mails").addMany(["first", "second"]);
  await terminateDuringJob(startApplication("worker", { connect: { peers: [listen], secret } }));
  await expectOnlySecondJob(aspen);
});

test.each([
  ["failing provider", "no database"],
  ["wrong processor", "no method process"],
])("the process ends by itself after a bootstrap with a %s", async (kind, message) => {
  const { exit, nextLine } = startApplication(kind, { open: { directory } });
  expect(await nextLine()).toContain(message);
  expect(await exit).toBe(3);
});
