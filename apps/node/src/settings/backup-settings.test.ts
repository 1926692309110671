import { resolve } from "node:path";
import { expect, test } from "vitest";
import { parseConfigFile } from "../configuration/config-file.ts";
import { mergeSettings } from "../configuration/configuration.ts";
import { readEnvironment } from "../configuration/environment.ts";
import { nodeOptionsOf } from "../node-options.ts";
import { serviceFile } from "../service/service-files.ts";

const backupsOf = (variables, text = "") =>
  nodeOptionsOf(mergeSettings([readEnvironment(variables), parseConfigFile("a.toml", `[backups]\n${text}`)])).backups;

test("the settings come from all sources, and need a destination", () => {
  expect(backupsOf({})).toBeUndefined();
  expect(backupsOf({ ASPEN_BACKUPS_KEEP: "3" }, 'backups-to = "copies"')).toEqual({ to: resolve("copies"), keep: 3 });
  expect(() => backupsOf({ ASPEN_BACKUPS_RESTORE: "latest" })).toThrow("backups-restore requires backups-to");
  expect(() => backupsOf({}, "backups-every-ms = 999")).toThrow("from 1000");
  const restoring = { ASPEN_BACKUPS_TO: "copies", ASPEN_BACKUPS_RESTORE: "latest" };
  expect(() => backupsOf({ ...restoring, ASPEN_CLUSTER_ID: "shop" })).toThrow("cannot join a restored cluster");
});

test.each(['"s3://key:hush/hush@bucket"', '["s3://key:hush/hush@bucket"]'])("%s is refused and not repeated", (to) => {
  expect(() => backupsOf({}, `backups-to = ${to}`)).toThrow(/^a\.toml(?!.*hush)/);
});

test("the unit of systemd may write the destination", () => {
  const unitOf = (to: string) =>
    serviceFile("systemd", { node: "/bin/node", script: "/a.js", version: "1" }, { to, keep: 3 });
  expect(unitOf("/mnt/a b$%")).toContain('--backups-to "/mnt/a b$$%%" --backups-keep 3\n');
  expect(unitOf("/mnt/a b$%")).toContain('\nReadWritePaths="-/mnt/a b$%%"\n');
  expect(unitOf("/home/copies")).toContain("ProtectHome=read-only");
  expect(unitOf("s3://bucket")).not.toContain("ReadWritePaths");
  expect(() => unitOf("/tmp/copies")).toThrow("choose another directory");
});
