import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, connectLazily, open, openLazily, type AspenClient } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { trace } from "@opentelemetry/api";
import { expect, test, vi } from "vitest";
import { InstanceProcess } from "../../src/instance-process.ts";
import type { TracedInstance } from "../programs/traced-instance.ts";
import { inSpan, pathsOf, recordSpans } from "./recorder.ts";

const PROGRAM = new URL("../programs/traced-instance.ts", import.meta.url);
const secret = "5a".repeat(32);

test.each(["OpenTelemetry", "Sentry"])(
  "%s gets one whole trace of a request and its job at another instance",
  async (sdk) => {
    await using root = await mkdtempDisposable(join(tmpdir(), "aspen-traces-"));
    await using web = new InstanceProcess<TracedInstance>(PROGRAM, [sdk]);
    await using worker = new InstanceProcess<TracedInstance>(PROGRAM, [sdk]);
    const [port = 0, ...ports] = await freePorts(3);
    const peers = ports.map((each) => `127.0.0.1:${each}`);
    await Promise.all(
      [web, worker].map((each, at) =>
        each.call("open", { directory: join(root.path, `${at}`), listen: peers[at], peers, secret }),
      ),
    );
    await web.call("serve", port);
    await worker.call("work", await (await fetch(`http://127.0.0.1:${port}/`)).text());
    const runs = [
      "(failed)",
      "(failed) > step charge",
      "(failed) > step charge > put",
      "(suspended)",
      "(suspended) > queue.wake orders",
      "(suspended)",
      "(suspended) > step pack",
      "(suspended) > step pack > own",
      "(suspended) > queue.wake orders",
      "(completed)",
      "(completed) > step ship",
      "(completed) > step ship > get",
    ];
    const paths = async () =>
      pathsOf([...(await web.call("spans")), ...(await worker.call("spans"))]).map((path) =>
        path.replace("GET /", "GET"),
      );
    await expect
      .poll(paths, { timeout: 30_000 })
      .toEqual(["GET", "GET > send orders", ...runs.map((run) => `GET > send orders > process orders ${run}`)]);
  },
  180_000,
);

test("each form of a client makes spans and logs dead jobs, also if it starts inside a request", async () => {
  await using root = await mkdtempDisposable(join(tmpdir(), "aspen-traces-"));
  const peers = (await freePorts(1)).map((port) => `127.0.0.1:${port}`);
  const shared = { directory: join(root.path, "shared"), shared: true, listen: peers[0], secret };
  await using owner = await open(shared);
  const ticket = await owner.issueTicket({ access: "write" });
  const forms: ((
    options: Pick<Parameters<typeof open>[0], "tracing" | "logger">,
  ) => AspenClient | Promise<AspenClient>)[] = [
    (options) => open({ ...shared, ...options }),
    (options) => openLazily({ directory: join(root.path, "lazy"), ...options }),
    (options) => connect(ticket, options),
    (options) => connectLazily({ ticket, ...options }),
    (options) => connect({ peers, secret, ...options }),
    (options) => connectLazily({ peers, secret, ...options }),
  ];
  for (const form of forms) {
    using recorder = recordSpans();
    const error = vi.fn<(...given: unknown[]) => unknown>(() => trace.getActiveSpan());
    const logger = { debug() {}, info() {}, warn() {}, error, child() {} };
    await inSpan("request", async () => {
      await using aspen = await form({ tracing: true, logger });
      await aspen.put("a", "b");
      await aspen.queue("q").add(1, { attempts: 1 });
      await new Promise((resolve) =>
        aspen.queue("q").work(() => Promise.reject(new Error("no")), { ttlMs: 120_000, onEnd: resolve }),
      );
    });
    expect(recorder.paths(), String(form)).toEqual([
      "request",
      "request > put",
      "request > send q",
      "request > send q > process q (dead)",
    ]);
    expect(logger.error).toHaveBeenCalledWith(expect.objectContaining({ queue: "q", attempt: 1 }), "a job is dead");
    expect(error.mock.results[0]?.value, String(form)).toBe(recorder.spans.at(-1));
  }
  await expect(connect(ticket, { tracing: "true" as never })).rejects.toMatchObject({ code: "invalid_request" });
}, 180_000);
