import { expect, test } from "vitest";
import { MemoryHost, textBytes } from "../../../test/memory-host.ts";
import type { ProgramCall } from "../../terminal/host.ts";
import { splitWatchWords } from "./watch-program.ts";

test.each([
  [["a"], false, "a", undefined],
  [["a", "--", "echo", "-n"], false, "a", ["echo", "-n"]],
  [["--", "-a"], false, "-a", undefined],
  [["--", "-a", "--", "echo"], false, "-a", ["echo"]],
  [["--prefix", "a", "--", "echo", "--", "x"], true, undefined, ["echo", "--", "x"]],
])("%j", (userWords, hasRange, key, program) => {
  const separator = userWords.indexOf("--");
  const words = (separator === -1 ? userWords : userWords.toSpliced(separator, 1)).slice(hasRange ? 2 : 0);
  expect(splitWatchWords(words, userWords, hasRange)).toEqual({ key, program });
});

async function watchWith(exitCodes: readonly number[], ...options: readonly string[]) {
  const calls: ProgramCall[] = [];
  const host = new MemoryHost({
    runProgram: async (call) => {
      calls.push(call);
      return exitCodes[calls.length - 1] ?? 0;
    },
  });
  await host.store.write({ kind: "set", key: "user/1", value: textBytes("Ann") });
  await host.store.write({ kind: "delete", key: "user/1" });
  await host.store.write({ kind: "set", key: "other", value: textBytes("") });
  await host.store.write({ kind: "set", key: "user/2", value: textBytes("Ben") });
  const run = await host.run(
    "watch",
    "user/",
    "--prefix",
    "--from",
    "1",
    "--count",
    "3",
    ...options,
    "--",
    "tell",
    "me",
  );
  return { run, calls };
}

test("a command runs for each change, in order", async () => {
  const { run, calls } = await watchWith([]);
  expect(run).toMatchObject({ exitCode: 0, output: "", errors: "" });
  expect(
    calls.map(({ words, variables, input }) => [words.join(" "), Object.values(variables).slice(0, 3), input]),
  ).toEqual([
    ["tell me", ["user/1", "put", "1"], textBytes("Ann")],
    ["tell me", ["user/1", "delete", "2"], textBytes("")],
    ["tell me", ["user/2", "put", "4"], textBytes("Ben")],
  ]);
});

test("a command that fails is reported, and ends the watch only if that is requested", async () => {
  const goingOn = await watchWith([7]);
  expect(goingOn.calls).toHaveLength(3);
  expect(goingOn.run.exitCode).toBe(0);
  expect(goingOn.run.errors).toBe(
    'aspen: the command ended with exit code 7 for the change of "user/1" at revision 1\n',
  );
  const stopping = await watchWith([7], "--stop-on-failure");
  expect(stopping.calls).toHaveLength(1);
  expect(stopping.run.exitCode).toBe(1);
});

async function watchOneRevision(keys: readonly string[], exitCode: number, ...options: readonly string[]) {
  const variables: ProgramCall["variables"][] = [];
  const host = new MemoryHost({
    runProgram: async (call) => {
      variables.push(call.variables);
      return exitCode;
    },
  });
  await host.store.write({ kind: "setMulti", pairs: keys.map((key) => ({ key, value: textBytes("") })) });
  const run = await host.run("watch", "--all", "--from", "1", "--count", "1", ...options, "--", "tell");
  return { run, variables };
}

test("--stop-on-failure also stops between the changes of one revision", async () => {
  const { run, variables } = await watchOneRevision(["a", "b", "c"], 7, "--stop-on-failure");
  expect(run.exitCode).toBe(1);
  expect(variables).toHaveLength(1);
});

test("every key fits into the environment of the command, and can be told from any other", async () => {
  const keys = ["a\0b", "a\n=$(b)\u001b", "a\\u0000b", "木".repeat(341)];
  const { run, variables } = await watchOneRevision(keys, 0);
  expect(run.exitCode).toBe(0);
  expect(variables.map((each) => each["ASPEN_WATCH_KEY"])).toEqual(keys.with(0, "a\\u0000b"));
  expect(variables.map((each) => Buffer.from(each["ASPEN_WATCH_KEY_BASE64"] ?? "", "base64").toString())).toEqual(keys);
});
