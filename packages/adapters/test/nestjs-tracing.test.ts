import { openMemory } from "@aspenjs/embedded";
import { Scope } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { context, propagation, trace } from "@opentelemetry/api";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { expect, onTestFinished, test } from "vitest";
import { AspenModule } from "../src/nestjs/index.ts";
import { moduleOf, processorOf } from "./nestjs-parts.ts";

test.each([
  ["one instance", Scope.DEFAULT, ["active", "completed", "failed", "error"]],
  ["an instance for each job", Scope.REQUEST, ["active", "completed", "failed"]],
])("the events of a processor with %s run in the trace of their job", async (_name, scope, names) => {
  new NodeTracerProvider().register();
  onTestFinished(() => [trace, context, propagation].forEach((api) => api.disable()));
  await using client = await openMemory({ tracing: true });
  const mails = client.queue("mails", { attempts: 1 });
  const traces = new Map();
  const inTrace = (name, run) =>
    trace.getTracer("test").startActiveSpan(name, (span) => {
      traces.set(span.spanContext().traceId, name);
      return run().finally(() => span.end());
    });
  const seen: string[] = [];
  const note = (event) => () => seen.push(`${traces.get(trace.getActiveSpan()?.spanContext().traceId)} ${event}`);
  const overlap = Promise.withResolvers();
  const process = async (job) => {
    if (job === "good") return overlap.promise;
    overlap.resolve();
    throw new Error("no such mailbox");
  };
  const events = Object.fromEntries(names.map((name) => [name, note(name)]));
  const module = moduleOf({
    imports: [AspenModule.forRoot({ client }), AspenModule.registerQueue({ name: "mails" })],
    providers: [processorOf({ name: "mails", scope }, process, { events, options: { concurrency: 2 } })],
  });
  for (const job of ["good", "bad"]) await inTrace(job, () => mails.add(job));
  const app = await inTrace("start", () => NestFactory.createApplicationContext(module, { logger: false }));
  await mails.untilEmpty();
  await app.close();
  const expected = ["bad active", "bad error", "bad failed", "good active", "good completed"];
  expect(seen.toSorted()).toEqual(expected.filter((line) => names.includes(line.split(" ")[1])));
});
