import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { expect, test } from "vitest";
import { TAR } from "../../../support/helpers/windows.ts";

const ARCHIVE = fileURLToPath(new URL("../releases/next/state-with-saved-changes.tar.gz", import.meta.url));
const CHECKSUM = "977cc43103ab996cf625c6e48299649e98462970fbd516b800c53daabd6b0ecb";

test("next: the state that a killed node has left has the changes saved next to its file", async () => {
  const directory = mkdtempSync(join(tmpdir(), "aspen-release-"));
  execFileSync(TAR, ["-xzf", ARCHIVE, "-C", directory]);
  const opened = await openSqliteStateMachine({ directory: join(directory, "state") });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const { machine } = opened;
  const range = { kind: "prefix", prefix: "" } as const;
  const { entries } = machine.scan({ range, limit: 100, reverse: false, keysOnly: false, after: undefined });
  expect(Object.fromEntries(entries.map(({ key, value }) => [key, new TextDecoder().decode(value)]))).toEqual({
    a: "third a",
    c: "last c",
    "grüße/🌲": "first grüße/🌲",
    leased: "l",
  });
  expect(await machine.checksum()).toBe(CHECKSUM);
  await machine.close();
  rmSync(directory, { recursive: true });
});
