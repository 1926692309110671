/** Starts the program with each failure, and finds its message in the table of docs/reference/errors.md. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { knownFailureOf } from "../src/failures/known-failures.ts";
import { NodeProgram } from "./node-program.ts";

describe("aspen-node", () => {
  let root: string;

  beforeAll(async () => {
    root = await mkdtemp(join(tmpdir(), "aspen-failures-"));
    const node = new NodeProgram(["--data-dir", "whole", "--listen", "127.0.0.1:0"], root);
    await node.listening(join(root, "whole", "node.json"));
    node.child.kill("SIGTERM");
    await node.ended;
  });
  afterAll(() => rm(root, { recursive: true }));

  async function overwrite(path: string): Promise<void> {
    const file = await open(path, "r+");
    await file.write(Buffer.alloc(200, "x"), 0, 200, 0);
    await file.close();
  }

  /** Breaks a copy of a whole directory, and starts a node with it. */
  async function failure(
    name: string,
    breakIt: (directory: string) => Promise<unknown>,
    listen = "127.0.0.1:0",
  ): Promise<string> {
    await cp(join(root, "whole"), join(root, name), { recursive: true });
    await breakIt(join(root, name));
    const { exitCode, errors } = await new NodeProgram(["--data-dir", name, "--listen", listen], root).ended;
    expect(exitCode).toBe(1);
    const [, text = ""] = /^aspen-node: (.*)$/ms.exec(errors) ?? [];
    return text;
  }

  test.each([
    ["log", "corrupt: …", (directory: string) => overwrite(join(directory, "log", "0000000000000000.segment"))],
    ["state", "corrupt: …", (directory: string) => overwrite(join(directory, "state", "state.sqlite"))],
    ["identity", "corrupt: …", (directory: string) => writeFile(join(directory, "identity.json"), "{")],
    ["loss", "corrupt: …", (directory: string) => rm(join(directory, "log"), { recursive: true })],
    [
      "later",
      "unsupported: …has format version …",
      async (directory: string) => {
        const path = join(directory, "identity.json");
        await writeFile(path, (await readFile(path, "utf8")).replace(/"version": \d+/, '"version": 99'));
      },
    ],
    [
      "open",
      "forbidden: …can be read by others…",
      (directory: string) => Promise.resolve(spawnSync("chmod", ["644", join(directory, "cluster.secret")])),
    ],
  ] as const)("%s: says what to do, and the page explains it", async (name, message, breakIt) => {
    const text = await failure(name, breakIt);
    const known = knownFailureOf(text);
    expect(known?.message).toBe(message);
    if (known?.isSaid !== true) expect(text).toContain(`what to do: ${known?.remedy}`);
  });

  test("a port that is taken, and a directory in use", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const taken = await failure("port", () => Promise.resolve(), `127.0.0.1:${port}`);
    expect(knownFailureOf(taken)?.message).toBe("unavailable: cannot listen…EADDRINUSE…");
    server.close();
    const node = new NodeProgram(["--data-dir", "port", "--listen", "127.0.0.1:0"], root);
    await rm(join(root, "port", "node.json"));
    await node.listening(join(root, "port", "node.json"));
    const { errors } = await new NodeProgram(["--data-dir", "port", "--listen", "127.0.0.1:0"], root).ended;
    node.child.kill("SIGTERM");
    expect(errors).toContain("what to do: stop that process");
    await node.ended;
  });
});
