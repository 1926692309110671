import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryHost, textBytes } from "../../test/memory-host.ts";

let workingDirectory: string;
beforeAll(async () => {
  workingDirectory = await mkdtemp(join(tmpdir(), "aspen-tickets-"));
});
afterAll(() => rm(workingDirectory, { recursive: true }));

/** Offers the ticket in a file as Windows saves it, on standard input, and in a variable. */
async function hostWith(ticket: string, variables: Record<string, string> = {}): Promise<MemoryHost> {
  await writeFile(join(workingDirectory, "saved"), `\uFEFF${ticket}\r\n`, "utf16le");
  const input = [textBytes(`\uFEFF${ticket.slice(0, 20)}`), textBytes(`${ticket.slice(20)}\r\n`)];
  return new MemoryHost({ workingDirectory, input, variables: { ASPEN_TICKET: "admin", GIVEN: ticket, ...variables } });
}

function blobTicket(): Promise<string> {
  const secret = ClusterSecret.parse("cd".repeat(32));
  const place = { id: "0".repeat(32), clusterId: "memory", addresses: ["/ip4/127.0.0.1/tcp/1"] };
  return encodeClientTicket(
    { ...place, access: "read", keyPrefixes: ["shared"], expiresAtMs: undefined },
    secret.ticketKey(),
  );
}

describe.each(["@saved", "-", "env:GIVEN"])("%s gives the ticket", (argument) => {
  test("of a client and of a blob", async () => {
    const ticket = await blobTicket();
    const host = await hostWith(ticket);
    await host.run("kv", "put", "shared", "content", "--ticket", argument);
    await host.run("kv", "get", "shared", "--ticket-file", argument.replace("@", ""));
    expect((await host.run("blob", "fetch", argument)).output).toBe("content");
    expect(host.connections.map((connection) => connection.ticket)).toEqual([ticket, ticket, ticket]);
    expect((await host.run("cluster", "ticket", "--decode", argument)).output).toContain("shared");
    await host.run("cluster", "ticket", "--revoke", argument);
    expect(host.revoked).toEqual([ticket]);
  });

  test("of a document", async () => {
    const owner = createMemoryDocument();
    const ticket = owner.createTicket();
    const { id } = decodeDocumentTicket(ticket).author;
    for (const words of [
      ["doc", "join"],
      ["peer-cluster", "add"],
    ]) {
      const host = await hostWith(ticket);
      await host.run(...words, "notes", argument);
      expect(host.documents.documents.get("notes")?.author).toBe(id);
    }
    const host = await hostWith(ticket);
    host.documents.documents.set("notes", owner);
    const decoded = await host.run("cluster", "ticket", "--decode", argument, "-o", "json");
    expect(JSON.parse(decoded.output)).toMatchObject({ kind: "document", id, expires: null });
    expect(await host.run("cluster", "ticket", "--revoke", argument)).toMatchObject({ exitCode: 0 });
    expect(owner.replica.set.isRevoked(id)).toBe(true);
    expect(await host.run("doc", "revoke", "notes", argument)).toMatchObject({ exitCode: 0 });
  });
});

test("blob fetch takes the ticket in use when it gets none", async () => {
  const ticket = await blobTicket();
  const host = await hostWith(ticket, { ASPEN_TICKET: ticket });
  await host.run("kv", "put", "shared", "content");
  expect((await host.run("blob", "fetch")).output).toBe("content");
  expect((await host.run("blob", "fetch", "--ticket-file", "saved", "-")).output).toBe("content");
});

test("standard input is not taken for both the ticket and a value, and a missing ticket is named", async () => {
  const host = await hostWith("a ticket");
  const both = await host.run("kv", "put", "a", "--file", "-", "--ticket-file", "-");
  expect(both).toMatchObject({ exitCode: 2, errors: expect.stringContaining("cannot supply both") });
  expect((await host.store.get({ key: "a" })).entry).toBeUndefined();
  expect((await host.run("doc", "join", "notes", "env:UNSET")).errors).toContain("variable UNSET has no ticket");
  expect((await host.run("doc", "join", "notes", "@missing")).errors).toContain("ticket file missing not found");
});

test("a file revokes the tickets that it has issued, and no other", async () => {
  const host = new MemoryHost({ workingDirectory });
  await host.run("doc", "create", "own.aspendoc");
  const ticket = (await host.run("doc", "share", "own.aspendoc", "-o", "raw")).output;
  expect(await host.run("doc", "revoke", "own.aspendoc", ticket)).toMatchObject({ exitCode: 0 });
  const foreign = await host.run("doc", "revoke", "own.aspendoc", createMemoryDocument().createTicket());
  expect(foreign).toMatchObject({ exitCode: 2, errors: expect.stringContaining("another document") });
});
