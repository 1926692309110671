import { chmod, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { permissionFindings } from "../src/fs/examination/permission-findings.ts";
import { readOrCreateOwnSecret } from "../src/fs/secrets/secret-store-file.ts";
import { readSecretFile } from "../src/fs/secrets/secret-file.ts";
import { dataPaths } from "../src/index.ts";

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-secret-modes-"));
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true });
});

// Windows cannot give a file these modes.
test.skipIf(IS_WINDOWS).each([
  { platform: "linux", mode: "400", isAccepted: true },
  { platform: "linux", mode: "440", isAccepted: true },
  { platform: "linux", mode: "444", isAccepted: false },
  { platform: "linux", mode: "460", isAccepted: false },
  { platform: "darwin", mode: "640", isAccepted: false },
  { platform: "win32", mode: "666", isAccepted: true },
] as const)("a secret with mode $mode on $platform is accepted by node and doctor: $isAccepted", async (row) => {
  const paths = dataPaths(directory);
  await readOrCreateOwnSecret(directory, new SeededRandom(1));
  await chmod(paths.ownSecret, row.mode);
  vi.spyOn(process, "platform", "get").mockReturnValue(row.platform);
  const [read] = await Promise.allSettled([readSecretFile(paths.ownSecret)]);
  expect(read).toMatchObject(row.isAccepted ? { status: "fulfilled" } : { reason: { code: "forbidden" } });
  expect(await permissionFindings(directory, paths)).toHaveLength(row.isAccepted ? 0 : 1);
});
