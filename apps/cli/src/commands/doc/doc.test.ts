import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { MemoryHost, MemoryStream } from "../../../test/memory-host.ts";
import { runProgram } from "../../program.ts";

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-doc-"));
});
afterEach(() => rm(directory, { recursive: true }));

describe("documents of the cluster", () => {
  test("are created, changed, listed and removed", async () => {
    const host = new MemoryHost();
    expect((await host.run("doc", "create", "notes")).output).toBe("notes is created\n");
    expect(await host.run("doc", "create", "notes")).toMatchObject({ exitCode: 3 });
    await host.run("doc", "set", "notes", "title", "Trees");
    expect((await host.run("doc", "get", "notes", "title")).output).toBe("Trees\n");
    expect((await host.run("doc", "ls", "notes", "-o", "raw")).output).toBe("title\n");
    await host.run("doc", "del", "notes", "title");
    expect(await host.run("doc", "get", "notes", "title")).toMatchObject({ exitCode: 3 });
    expect((await host.run("doc", "ls", "-o", "raw")).output).toBe("notes\n");
    await host.run("doc", "rm", "notes");
    expect(await host.run("doc", "get", "notes", "title")).toMatchObject({ exitCode: 3 });
  });

  test("are shared by a ticket, with a QR code if one is asked for", async () => {
    const host = new MemoryHost();
    await host.run("doc", "create", "notes");
    expect((await host.run("doc", "share", "notes")).output).toMatch(/^aspendoc\S+\n$/);
    expect((await host.run("doc", "share", "notes", "--qr")).output).toMatch(/^aspendoc\S+\n\n[█▀▄ \n]+$/);
  });

  test.each([["a\u001bb"], ["a\nb"], [""], [" notes"], ["n".repeat(129)]])("the name %j is refused", async (name) => {
    const run = await new MemoryHost().run("doc", "create", name);
    expect(run).toMatchObject({ exitCode: 2, output: "" });
    expect(run.errors).not.toContain("\u001b");
  });
});

describe("a replica in a file", () => {
  const inDirectory = (...words: readonly string[]) => new MemoryHost({ workingDirectory: directory }).run(...words);

  test("is changed offline, by several commands at a time", async () => {
    expect(await inDirectory("doc", "get", "notes.aspendoc", "a")).toMatchObject({ exitCode: 3 });
    await inDirectory("doc", "create", "notes.aspendoc");
    expect(await inDirectory("doc", "create", "notes.aspendoc")).toMatchObject({ exitCode: 3 });
    const keys = ["a", "b", "c", "d"];
    const runs = await Promise.all(keys.map((key) => inDirectory("doc", "set", "notes.aspendoc", key, "1")));
    expect(runs.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0, 0]);
    expect((await inDirectory("doc", "ls", "notes.aspendoc", "-o", "raw")).output).toBe("a\nb\nc\nd\n");
    expect(await inDirectory("doc", "sync", "notes.aspendoc")).toMatchObject({ exitCode: 4 });
  });

  test("holds values from files, and leaves nothing behind", async () => {
    await writeFile(join(directory, "photo.jpg"), new Uint8Array(100_000).fill(255));
    await inDirectory("doc", "create", "notes.aspendoc");
    await inDirectory("doc", "set", "notes.aspendoc", "photo", "--file", "photo.jpg");
    await inDirectory("doc", "get", "notes.aspendoc", "photo", "--file", "copy.jpg");
    await inDirectory("doc", "rm", "notes.aspendoc");
    expect(await readdir(directory)).toEqual(["copy.jpg", "photo.jpg"]);
  });

  test("takes large values while another command keeps it synchronized", async () => {
    await writeFile(join(directory, "photo.jpg"), new Uint8Array(5_000));
    await inDirectory("doc", "create", "notes.aspendoc");
    const host = new MemoryHost({ workingDirectory: directory });
    const hints = new MemoryStream(false);
    const watching = runProgram(
      ["doc", "sync", "notes.aspendoc", "--watch"],
      host.host(new MemoryStream(false), hints),
    );
    await vi.waitFor(() => expect(hints.bytes.toString()).toContain("offline"), { timeout: 20_000 });
    expect(await inDirectory("doc", "set", "notes.aspendoc", "photo", "--file", "photo.jpg")).toMatchObject({
      exitCode: 0,
    });
    host.interrupt();
    expect(await watching).toBe(0);
  });

  test("wrong tickets are refused, and create no file", async () => {
    const host = new MemoryHost();
    await host.run("doc", "create", "notes");
    const ticket = (await host.run("doc", "share", "notes", "-o", "raw")).output.trim();
    const clientTicket = "aspenclientaaaa";
    for (const wrong of [ticket.slice(0, -4), `${ticket}x`, clientTicket, "nonsense", ""]) {
      expect(await inDirectory("doc", "join", "notes.aspendoc", wrong)).toMatchObject({ exitCode: 2 });
    }
    expect(await inDirectory("doc", "join", ticket, "notes.aspendoc")).toMatchObject({ exitCode: 2 });
    expect(await readdir(directory)).toEqual([]);
  });
});
