import { afterEach, expect, test, vi } from "vitest";
import { readCommandLine } from "./command-line.ts";
import { mergeSettings } from "./configuration/configuration.ts";

afterEach(() => void vi.restoreAllMocks());

test.each([
  ["--iroh http://a.test --iroh http://b.test", { iroh: "http://a.test,http://b.test" }, 0],
  ["--peers 127.0.0.1:1 --peers 127.0.0.1:2", { peers: [expect.anything(), expect.anything()] }, 0],
  ["--data-dir a --data-dir a", { dataDir: "a" }, 0],
  ["--data-dir a --data-dir b", { dataDir: "b" }, 1],
  ["relay http://a.test --port 1 --port 2", {}, 1],
])("%s loses no value without a warning", (line, values, warningCount) => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const { settings } = readCommandLine(["node", "aspen-node", ...line.split(" ")]);
  expect(mergeSettings([settings]).values).toMatchObject(values);
  expect(write).toHaveBeenCalledTimes(warningCount);
});
