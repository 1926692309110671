import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ProposalTable } from "./proposal-table.ts";

test("R12: a write beyond the limit is rejected until a pending write completes", async () => {
  const table = new ProposalTable<string>(2);
  const first = table.add(1, 10);
  void table.add(2, 10);
  expect(() => table.add(3, 10)).toThrow(AspenError);
  table.place(1, { index: 1, term: 1 });
  expect(() => table.add(3, 10)).toThrow("too many writes wait");
  table.settle([{ index: 1, term: 1 }], ["done"]);
  expect(await first).toBe("done");
  void table.add(3, 10);
  expect(table.size).toBe(2);
});

test("the first entry of a cluster is awaited across a change of the leader, and a write is not", async () => {
  const table = new ProposalTable<string>(2);
  const bootstrap = table.add(1, 0);
  const write = table.add(2, 10);
  table.place(1, { index: 1, term: 0 });
  table.place(2, { index: 3, term: 1 });
  table.abandonBehind(0);
  table.settle([{ index: 1, term: 0 }], ["bootstrapped"]);
  await expect(write).rejects.toMatchObject({ details: { outcome: "unknown" } });
  expect(await bootstrap).toBe("bootstrapped");
});
