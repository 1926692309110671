import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, test } from "vitest";
import { expectSuccess, NodeProgram } from "./node-program.ts";

/** Registers its provider through another copy of the API than the one in the program's bundle, as a real SDK does. */
const SDK = `
  const { trace } = require(${JSON.stringify(createRequire(import.meta.url).resolve("@opentelemetry/api"))});
  trace.setGlobalTracerProvider({ getTracer: (name) => console.error("tracer of " + name) ?? {} });`;

test("with --tracing, the bundled program starts, and takes its tracer from the SDK of NODE_OPTIONS", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  await writeFile(join(root, "sdk.cjs"), SDK);
  const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} --require ./sdk.cjs`;
  const node = new NodeProgram(["--data-dir", "1", "--listen", "127.0.0.1:0", "--tracing"], root, { NODE_OPTIONS });
  onTestFinished(async () => {
    node.child.kill("SIGKILL");
    await node.ended;
    await rm(root, { recursive: true });
  });
  await node.listening(join(root, "1/node.json"));
  await node.logged("tracer of aspen-node");
  node.child.kill("SIGTERM");
  await expectSuccess(node);
});
