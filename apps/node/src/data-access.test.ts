import type { access } from "node:fs/promises";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { assertWritable } from "./data-access.ts";

/** Fails for one path, as the system does. */
function failing(path: string, code: string): typeof access {
  return async (checked) => {
    if (checked === path) throw Object.assign(new Error(code), { code, syscall: "access" });
  };
}

test("the path that cannot be written is named with the remedy", async () => {
  await expect(assertWritable("/data", failing(resolve("/data/log"), "EACCES"))).rejects.toMatchObject({
    code: "forbidden",
    message: `this user may not write to ${resolve("/data/log")}; run the node as the user that owns it`,
  });
  await expect(assertWritable("/data", failing(resolve("/data"), "EROFS"))).rejects.toMatchObject({
    message: `${resolve("/data")} is on a read-only file system; the node must write to it`,
  });
  await assertWritable("/data", failing(resolve("/data"), "ENOENT"));
});
