import { expect, test } from "vitest";
import { readCommandLine } from "./command-line.ts";
import { SERVICE_SETTINGS, serviceFile, SUPERVISORS } from "./service/service-files.ts";
import { assertFlagsAreUsed, assertServiceHasSettings } from "./unused-settings.ts";

function check(words: string, variables = {}): void {
  const line = readCommandLine(["node", "aspen-node", ...words.split(" ")]);
  if (line.supervisor === undefined) assertFlagsAreUsed(line);
  else assertServiceHasSettings(line.supervisor, line, variables);
}

test.each([
  ["service kubernetes --backups-to s3://bucket/shop", "--backups-to"],
  ["service docker --backups-to s3://bucket/shop", "--backups-to"],
  ["service systemd --peers a:7600,b:7600 --data-dir /srv/aspen", "--data-dir, --peers"],
  ["service systemd --data-dir ./aspen-data", "--data-dir"],
  ["service systemd --config aspen.toml", "--config"],
  ["service docker --no-voter", "--no-voter"],
  ["restore file --backups-to copies", "--backups-to"],
  ["restore file --cluster-id shop", "--cluster-id"],
  ["recover --new-cluster --secret-file new.secret", "--secret-file"],
  ["relay http://127.0.0.1:7700 --listen :7701", "--listen"],
])("%s is refused", (words, flags) => {
  expect(() => check(words)).toThrow(` ${flags};`);
});

test.each([
  "service systemd --backups-to /mnt/copies --backups-keep 3",
  "service systemd --data-dir /var/lib/aspen --listen :7600 --log-level info",
  "service kubernetes --founding-nodes 3",
  "restore file --data-dir data --secret-file secret --node-id 1 --voter",
  "compact --data-dir data --listen :7600",
])("%s is accepted", (words) => {
  expect(() => check(words)).not.toThrow();
});

test("a service file refuses the settings of the environment too, except for the secret", () => {
  const variables = { ASPEN_SECRET: "00".repeat(32), ASPEN_BACKUPS_TO: "/mnt/copies" };
  expect(() => check("service systemd", variables)).toThrow("would not have ASPEN_BACKUPS_TO;");
});

test.each(SUPERVISORS)("the file for %s has the values that may be restated", (supervisor) => {
  const text = serviceFile(supervisor, { node: "/bin/node", script: "/a.js", version: "1" });
  for (const value of Object.values(SERVICE_SETTINGS[supervisor])) {
    expect(text).toMatch(new RegExp(`[ =]${String(value)}\\s`));
  }
});
