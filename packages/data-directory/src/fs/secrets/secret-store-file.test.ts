import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import { ClusterSecret } from "@aspenjs/protocol";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readOrCreateOwnSecret, SecretStoreFile } from "./secret-store-file.ts";

const [first, second, third] = [1, 2, 3].map((byte) => ClusterSecret.fromBytes(new Uint8Array(32).fill(byte))) as [
  ClusterSecret,
  ClusterSecret,
  ClusterSecret,
];
let directory: string;
let lines: string[];
const logger: Logger = { log: (level, message) => void lines.push(`${level} ${message}`), child: () => logger };

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-secrets-"));
  lines = [];
});

afterEach(async () => {
  await rm(directory, { recursive: true, force: true });
});

async function open(secret: ClusterSecret): Promise<SecretStoreFile> {
  return SecretStoreFile.open({ directory, secret, logger });
}

async function heldNames(secret: ClusterSecret): Promise<readonly string[]> {
  return (await open(secret)).held.secrets.map((held) => held.name());
}

describe("the stored secrets of a node", () => {
  test("are not in a file before the cluster replaces its secret", async () => {
    expect(await heldNames(first)).toEqual([first.name()]);
    expect(await heldNames(second)).toEqual([second.name()]);
    await expect(stat(join(directory, "secrets.json"))).rejects.toMatchObject({ code: "ENOENT" });
  });

  test("survive a restart, and only their owner can read them", async () => {
    await (await open(first)).keep({ secrets: [first, second], retired: [] });
    expect((await stat(join(directory, "secrets.json"))).mode & 0o777).toBe(reportedMode(0o600));
    expect(await heldNames(first)).toEqual([first.name(), second.name()]);
  });

  test("KS2: do not include a retired secret that the node is given again, and the log says so", async () => {
    await (await open(first)).keep({ secrets: [second], retired: [first.name()] });
    expect(await heldNames(first)).toEqual([second.name()]);
    expect(lines).toEqual([expect.stringContaining("warn the secret that this node was given is retired")]);
  });

  test("KS2: are also in the file that the node created for itself, even after a crash between the two writes", async () => {
    const own = join(directory, "cluster.secret");
    await writeFile(own, `${first.format()}\n`, { mode: 0o600 });
    await (await open(first)).keep({ secrets: [second], retired: [first.name()] });
    expect(await readFile(own, "utf8")).toBe(`${second.format()}\n`);
    await writeFile(own, `${first.format()}\n`, { mode: 0o600 });
    expect(await heldNames(first)).toEqual([second.name()]);
    expect(await readFile(own, "utf8")).toBe(`${second.format()}\n`);
    expect(lines).toEqual([]);
  });

  test("are replaced by a secret that is new to the node: an operator has decided so", async () => {
    await (await open(first)).keep({ secrets: [second], retired: [first.name()] });
    expect(await heldNames(third)).toEqual([third.name()]);
    expect(await heldNames(first).catch(() => "refused")).toEqual([third.name()]);
  });

  test("KS2: a node whose only secret is retired does not start with it, and says what it needs", async () => {
    await (await open(first)).keep({ secrets: [], retired: [first.name()] });
    await expect(open(first)).rejects.toMatchObject({
      code: "unauthorized",
      message: expect.stringContaining("start it with the current one"),
    });
    expect(await heldNames(second)).toEqual([second.name()]);
  });

  test("a node that is given no secret uses the current one of its cluster", async () => {
    const random = createSystemRandom();
    await (await open(first)).keep({ secrets: [second], retired: [first.name()] });
    expect((await readOrCreateOwnSecret(directory, random)).name()).toBe(second.name());
    await writeFile(join(directory, "cluster.secret"), `${third.format()}\n`, { mode: 0o600 });
    expect((await readOrCreateOwnSecret(directory, random)).name()).toBe(third.name());
    await rm(join(directory, "cluster.secret"));
    await (await open(first)).keep({ secrets: [], retired: [first.name(), second.name()] });
    await expect(readOrCreateOwnSecret(directory, random)).rejects.toMatchObject({ code: "unauthorized" });
  });

  test("a damaged file is `corrupt`, and the message reveals nothing of a secret", async () => {
    await writeFile(join(directory, "secrets.json"), `{"version":1,"secrets":["${first.format()}"`, { mode: 0o600 });
    const refusal = await SecretStoreFile.open({ directory, secret: first, logger: SILENT_LOGGER }).catch(String);
    expect(refusal).toContain("secrets.json holds no record");
    expect(refusal).not.toContain(first.format().slice(0, 8));
  });
});
