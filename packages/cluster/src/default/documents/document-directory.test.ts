import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { expect, onTestFinished, test } from "vitest";
import { DocumentDirectory } from "./document-directory.ts";

// Windows reports a path below a file as missing, and not as a fault.
test.skipIf(IS_WINDOWS)("faults of the disk are errors with a code, which a node survives", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-documents-"));
  onTestFinished(() => rm(root, { recursive: true }));
  expect(await new DocumentDirectory(join(root, "missing")).readProgress()).toBeUndefined();
  await writeFile(join(root, "file"), "");
  const files = new DocumentDirectory(join(root, "file"));
  await expect(files.readProgress()).rejects.toMatchObject({ code: "internal" });
  await expect(files.writeProgress(new Uint8Array(1))).rejects.toMatchObject({ code: "internal" });
});
