import { AsyncLocalStorage } from "node:async_hooks";
import { expect, onTestFinished, test } from "vitest";
import type { TracedStep, TraceStep } from "../src/core/replication/trace-step.ts";
import { MemoryCluster } from "./memory-cluster.ts";

interface Span extends TracedStep {
  readonly parent: Span | undefined;
}

test.each([[[1]], [[1, 2, 3]]])(
  "on nodes %j, a batch is the child of one of its writes, which has no parent",
  async (nodeIds) => {
    const active = new AsyncLocalStorage<Span>();
    const spans: Span[] = [];
    const traceStep: TraceStep = (step, work) => {
      const span = { ...step, parent: active.getStore() };
      spans.push(span);
      return active.run(span, work);
    };
    const cluster = new MemoryCluster();
    onTestFinished(() => cluster.close());
    cluster.network.setDelay({ kind: "fixed", ms: 1 });
    await cluster.formWith({ traceStep }, ...nodeIds);
    const clients = [await cluster.connect(), await cluster.connect(), await cluster.connect()];
    for (const client of clients) await client.put("first", "a");
    await cluster.pass(200);
    spans.length = 0;

    const request: Span = { name: "write", attributes: {}, parent: undefined };
    const writers = clients.map(async (client, position) => {
      await cluster.pass(position);
      for (let count = 0; count < 10; count += 1) await active.run(request, () => client.put("key", "a"));
    });
    await Promise.all(writers);
    await cluster.pass(200);

    const writes = spans.filter(({ name }) => name === "write");
    expect(writes.filter(({ parent }) => parent !== undefined)).toEqual([]);
    for (const name of ["log.append", "apply"]) {
      // The steps of followers have no parent. Those of the leader cover its writes in order, one entry for each.
      const parents = spans.flatMap((span) => (span.name === name && span.parent !== undefined ? [span] : []));
      let position = 0;
      for (const { parent, attributes } of parents) {
        expect(parent).toBe(writes[position]);
        position += attributes["log.entries"] ?? 0;
      }
      expect(position).toBe(writes.length);
    }
  },
);
