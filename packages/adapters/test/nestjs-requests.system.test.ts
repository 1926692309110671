import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { Controller, Get } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ExpressAdapter } from "@nestjs/platform-express";
import { FastifyAdapter } from "@nestjs/platform-fastify";
import { expect, onTestFinished, test } from "vitest";
import { ASPEN_CLIENT, AspenModule, getQueueToken } from "../src/nestjs/index.ts";
import { classOf, moduleOf, processorOf } from "./nestjs-parts.ts";

const PLATFORMS = { Express: ExpressAdapter, Fastify: FastifyAdapter };
const REQUEST_COUNT = 3;

test.each([
  ["Express", true],
  ["Express", false],
  ["Fastify", true],
  ["Fastify", false],
])("requests of %s that await jobs end at shutdownTimeoutMs, with startWorkers: %s", async (platform, startWorkers) => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const counts = { added: 0, started: 0 };
  const Routes = classOf([getQueueToken("pdfs")], Object, {
    async render() {
      const [pdfs] = this.injected;
      const { id } = await pdfs.add("invoice");
      counts.added += 1;
      return pdfs.result(id).catch((error) => error.code);
    },
  });
  Get()(Routes.prototype, "render", Object.getOwnPropertyDescriptor(Routes.prototype, "render"));
  Controller()(Routes);
  const Usage = classOf([ASPEN_CLIENT], Object, {
    onApplicationShutdown() {
      return this.injected[0].counter("requests").add(counts.added);
    },
  });
  const root = moduleOf({
    imports: [
      AspenModule.forRoot({ open: { directory }, shutdownTimeoutMs: 100, startWorkers }),
      AspenModule.registerQueue({ name: "pdfs", keep: { completed: { count: 10 } } }),
      { module: moduleOf({ providers: [Usage] }), global: true },
    ],
    controllers: [Routes],
    providers: [processorOf("pdfs", () => new Promise(() => (counts.started += 1)))],
  });
  const app = await NestFactory.create(root, new PLATFORMS[platform](), { logger: false, abortOnError: false });
  await app.listen(0, "127.0.0.1");
  const url = await app.getUrl();
  const ask = () => fetch(url, { headers: { connection: "close" } }).then((response) => response.text());
  const answers = Array.from({ length: REQUEST_COUNT }, ask);
  await expect.poll(() => counts).toEqual({ added: REQUEST_COUNT, started: Number(startWorkers) });
  await app.close();
  expect(await Promise.all(answers)).toEqual(answers.map(() => "shutting_down"));
  await using aspen = await open({ directory });
  expect(await aspen.counter("requests").get()).toBe(REQUEST_COUNT);
  const { jobs } = await aspen.queue("pdfs").list("waiting");
  expect(jobs).toMatchObject(answers.map(() => ({ attempts: 0 })));
});
