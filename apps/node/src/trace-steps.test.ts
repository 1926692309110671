import { trace, type Span, type Tracer } from "@opentelemetry/api";
import { afterEach, expect, test, vi } from "vitest";
import { createStepTracer } from "./trace-steps.ts";

const STEP = { name: "write", attributes: { "command.size": 10 } } as const;

afterEach(() => trace.disable());

test("a write is a span, even if it fails", async () => {
  const span = { end: vi.fn<() => void>(), setStatus: vi.fn<(status: object) => void>() };
  const names: string[] = [];
  const startActiveSpan = (name: string, _options: object, run: (active: Span) => unknown): unknown => {
    names.push(name);
    return run(span as unknown as Span);
  };
  trace.setGlobalTracerProvider({ getTracer: () => ({ startActiveSpan }) as unknown as Tracer });
  const traceStep = createStepTracer();
  expect(await traceStep(STEP, () => Promise.resolve("done"))).toBe("done");
  await expect(traceStep(STEP, () => Promise.reject(new Error("no quorum")))).rejects.toThrow("no quorum");
  expect(names).toEqual(["aspen.write", "aspen.write"]);
  expect(span.end).toHaveBeenCalledTimes(2);
  expect(span.setStatus).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ message: "no quorum" }));
});

test("without an SDK, writes work", async () => {
  expect(await createStepTracer()(STEP, () => Promise.resolve("done"))).toBe("done");
});
