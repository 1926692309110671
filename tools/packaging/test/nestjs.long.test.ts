/** Builds and runs the application of `docs/guides/nestjs.md` with the installed package, in each release of NestJS. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { freePort } from "../../support/helpers/free-ports.ts";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { NPM_FLAGS } from "../checks.ts";
import { installFromGit } from "../git-installation.ts";
import { blockOf } from "../user-shell.ts";

const INSTALL_MS_MAX = 1_200_000;
const STEP_MS_MAX = 180_000;
const GUIDE_FILES = ["app.module", "users.controller", "mail.processor", "main", "app.spec"];
const TOOLS = ["reflect-metadata@0.2.2", "rxjs@7.8.2", "jest@30.5.2", "@types/jest@30.0.0", "@types/node@24.19.5"];

/** The settings of `nest new --strict` that affect how Aspen's types resolve, and what the compiler writes. */
const DECORATORS = { declaration: true, emitDecoratorMetadata: true, experimentalDecorators: true, skipLibCheck: true };
const NEST_10 = { ...DECORATORS, module: "commonjs", target: "ES2021", strictNullChecks: true, noImplicitAny: true };
const NEST_11 = { ...NEST_10, module: "nodenext", target: "ES2023", isolatedModules: true, esModuleInterop: true };
const NEST_12 = { ...NEST_11, strict: true, types: ["node", "jest"] };

const nest = (version: string, names = ["common", "core", "testing", "platform-express"]) =>
  names.map((name) => `@nestjs/${name}@${version}`);

const RELEASES = [
  {
    release: 10,
    packages: [...nest("10.4.22"), "typescript@5.9.3"],
    settings: NEST_10,
    types: ["commonjs"],
    jestFlags: [],
  },
  {
    release: 11,
    packages: [...nest("11.2.14"), "@nestjs/cli@11.0.24", "typescript@5.9.3"],
    settings: NEST_11,
    types: ["commonjs", "module"],
    jestFlags: [],
  },
  {
    release: 12,
    packages: [...nest("12.8.0"), "typescript@6.0.2"],
    settings: NEST_12,
    types: ["commonjs", "module"],
    jestFlags: ["--experimental-vm-modules"],
  },
];

/** A provider whose mails outlast SIGTERM by 3 s. It prints its events in angle brackets. */
const MAILER = `
  import { Injectable } from "@nestjs/common";
  import type { AspenClient } from "aspen";
  import { InjectAspen } from "aspen/adapters/nestjs";
  const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  @Injectable() export class Mailer {
    constructor(@InjectAspen() private readonly aspen: AspenClient) {}
    async send(to: string) {
      const signalled = new Promise((resolve) => process.once("SIGTERM", resolve));
      console.log("<sending to " + to + ">");
      await signalled;
      await wait(3000);
      console.log("<sent to " + to + ">");
    }
    onModuleDestroy() { console.log("<destroyed>"); }
    async onApplicationShutdown() {
      await wait(100);
      const { waiting, delayed, active, dead } = await this.aspen.queue("mails").counts();
      console.log("<" + (waiting + delayed + active + dead) + " jobs left>");
    }
  }`;

/** The errors prove that the types resolve, because `skipLibCheck` would hide it if they had become `any`. */
const TYPES = `
  import { json, openMemory, type JobInfo } from "aspen";
  import { AspenModule, OnWorkerEvent, Processor } from "aspen/adapters/nestjs";
  export const typed = AspenModule.registerQueue({ name: "a", codec: json<{ to: string }>() });
  AspenModule.forRootAsync({ useFactory: (secret: string) => ({ connect: { peers: ["web:7600"], secret } }) });
  AspenModule.forRootAsync({ useFactory: async () => ({ client: await openMemory() }) });
  Processor("a", { onStart: (info: JobInfo<string>) => info.job?.length });
  // @ts-expect-error
  AspenModule.forRoot({ open: { directory: 1 } });
  // @ts-expect-error
  AspenModule.forRootAsync({ useFactory: () => ({ connect: { peers: 1 } }) });
  // @ts-expect-error
  AspenModule.registerQueue({ name: "a", attempts: "1" });
  // @ts-expect-error
  OnWorkerEvent("onDrained");`;

const eventsOfMail = (to: string) => [`<sending to ${to}>`, `<sent to ${to}>`, "<destroyed>", "<0 jobs left>"];

let scratch: string;
let tarballs: string[];
beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), "aspen-nestjs-"));
  const project = process.env["ASPEN_HOSTS_PROJECT"] ?? (await installFromGit(scratch));
  if (project === undefined) throw new Error("the installation from git has failed");
  tarballs = globSync(join(project, "aspen-*.tgz"));
}, INSTALL_MS_MAX);
afterAll(() => rmSync(scratch, { recursive: true }), STEP_MS_MAX);

describe.each(RELEASES)("NestJS $release", ({ release, packages, settings, types, jestFlags }) => {
  let project: string;
  beforeAll(async () => {
    project = mkdtempSync(join(scratch, "project-"));
    writeFileSync(join(project, "package.json"), "{}");
    const install = ["install", ...NPM_FLAGS, "--ignore-scripts", ...tarballs, ...packages, ...TOOLS];
    await requireCommand("npm", install, { cwd: project, timeoutMs: INSTALL_MS_MAX });
  }, INSTALL_MS_MAX);

  test.each(types)("a build of the type %s passes its test, and finishes a job after SIGTERM", async (type) => {
    const cwd = writeApplication(project, type, settings);
    const run = (...command: string[]) =>
      requireCommand(process.execPath, command, { cwd, env: { NODE_OPTIONS: "" }, timeoutMs: STEP_MS_MAX });
    await run("../node_modules/.bin/tsc");
    // The guide's test uses the global `jest`, which ES modules lack.
    if (type === "commonjs") await run(...jestFlags, "../node_modules/.bin/jest");
    expect(existsSync(join(cwd, "data"))).toBe(false);
    const application = await start(cwd, ["dist/main.js"]);
    await application.startMail("ada");
    expect(await application.stop()).toEqual(eventsOfMail("ada"));
  });

  if (release !== 11) return;

  test("nest start --watch --no-shell restarts after the job that runs during an edit", async () => {
    const cwd = writeApplication(project, "commonjs", settings);
    const application = await start(cwd, ["../node_modules/.bin/nest", "start", "--watch", "--no-shell"]);
    await application.startMail("ada");
    writeFileSync(join(cwd, "src/mailer.ts"), `${MAILER} console.log("edited");`);
    await application.untilPrinted(/jobs left[^]*edited[^]*successfully started/);
    await application.startMail("bob");
    expect(await application.stop()).toEqual([...eventsOfMail("ada"), ...eventsOfMail("bob")]);
  });
});

function writeApplication(project: string, type: string, settings: object): string {
  const cwd = mkdtempSync(join(project, "application-"));
  const write = (path: string, text: string) => writeFileSync(join(cwd, path), text);
  mkdirSync(join(cwd, "src"));
  for (const name of GUIDE_FILES) {
    write(`src/${name}.ts`, blockOf("docs/guides/nestjs.md", "text", `// src/${name}.ts`));
  }
  write("src/mailer.ts", MAILER);
  write("src/types.ts", TYPES);
  write("package.json", JSON.stringify({ type, jest: { rootDir: "dist", transform: {} } }));
  write("tsconfig.json", JSON.stringify({ compilerOptions: { ...settings, rootDir: "src", outDir: "dist" } }));
  return cwd;
}

async function start(cwd: string, command: readonly string[]) {
  const port = await freePort();
  const env = { PATH: process.env["PATH"], HOST: "127.0.0.1", PORT: String(port), NO_COLOR: "1" };
  // Signals go to a process group, because Nest's command starts the application as a child.
  const child = spawn(process.execPath, command, { cwd, env, detached: true });
  let output = "";
  let isClosed = false;
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const closed = once(child, "close").then(() => (isClosed = true));
  const stop = async (signal = "SIGTERM") => {
    if (!isClosed) process.kill(-Number(child.pid), signal);
    await closed;
    return output.match(/<[\w ]+>/g);
  };
  onTestFinished(async () => void (await stop("SIGKILL")));
  const untilPrinted = (text: RegExp | string) => expect.poll(() => output, { timeout: STEP_MS_MAX }).toMatch(text);
  const startMail = async (to: string) => {
    // Nest reports its start before it listens.
    const post = () =>
      fetch(`http://127.0.0.1:${port}/users/${to}`, { method: "POST" }).then(
        ({ status }) => status,
        () => output,
      );
    await expect.poll(post, { timeout: 30_000 }).toBe(201);
    await untilPrinted(`<sending to ${to}>`);
  };
  await untilPrinted("successfully started");
  return { untilPrinted, startMail, stop };
}
