import { ClusterSecret, decodeClientTicket, encodeJoinTicket } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { MemoryHost } from "../../../../test/memory-host.ts";

const secret = ClusterSecret.parse("cd".repeat(32));

test("the options are passed to the cluster", async () => {
  const host = new MemoryHost();
  const options = ["--access", "write", "--prefix", "a/", "b/", "--ttl", "24h"];
  const run = await host.run("cluster", "ticket", ...options, "-o", "raw");
  expect(run.output).toBe("an issued ticket\n");
  expect(host.issued).toEqual([{ access: "write", keyPrefixes: ["a/", "b/"], ttlMs: 86_400_000 }]);
});

test("a join ticket is printed with a warning on standard error", async () => {
  const run = await new MemoryHost().run("cluster", "ticket", "--join", "-o", "raw");
  expect(run.output).toBe("a join ticket\n");
  expect(run.errors).toContain("contains the cluster secret");
});

test("--revoke requires a ticket", async () => {
  const host = new MemoryHost();
  const run = await host.run("cluster", "ticket", "--revoke", "some ticket");
  expect(run.output).toBe("revoked; the cluster lists 1 revoked ticket that has not expired\n");
  expect(host.revoked).toEqual(["some ticket"]);
  expect((await host.run("cluster", "ticket", "--revoke")).exitCode).toBe(2);
});

test("--decode prints the ticket in use without a connection, and never a secret", async () => {
  const join = encodeJoinTicket({ clusterId: clusterIdOf(secret), addresses: ["/ip4/10.0.0.1/tcp/1"], secret });
  const host = new MemoryHost({ variables: { ASPEN_TICKET: join } });
  for (const format of ["table", "json", "jsonl", "raw"]) {
    const { output, exitCode } = await host.run("cluster", "ticket", "--decode", "-o", format);
    expect(exitCode).toBe(0);
    expect(output).toContain(clusterIdOf(secret));
    expect(output).not.toContain(secret.format());
  }
  expect(host.connections).toEqual([]);
});

test("an error for a damaged ticket names its source", async () => {
  const host = new MemoryHost({ variables: { ASPEN_TICKET: "aspenclientabc" } });
  expect(decodeClientTicket("aspenclientabc").kind).toBe("refused");
  const run = await host.run("cluster", "ticket", "--decode");
  expect(run.exitCode).toBe(2);
  expect(run.errors).toContain("the ticket is from ASPEN_TICKET");
});

test("an empty prefix issues no ticket", async () => {
  const host = new MemoryHost();
  const run = await host.run("cluster", "ticket", "--prefix", "");
  expect(run).toMatchObject({ exitCode: 2, output: "" });
  expect(run.errors).toContain("an empty prefix matches every key");
  expect(host.issued).toEqual([]);
});
