import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { CLIENT_CASES } from "./contexts/client-cases.ts";
import { PROGRAM_CASES } from "./contexts/program-cases.ts";
import { scratchDirectory } from "./places.ts";

const PROGRAM = fileURLToPath(new URL("programs/contexts.ts", import.meta.url));
const OF_CLIENT = ["the first request", ...Object.keys(CLIENT_CASES)];
const NAMES = [
  ...["open", "openMemory", "connect"].flatMap((kind) => OF_CLIENT.map((name) => `${kind}: ${name}`)),
  ...Object.keys(PROGRAM_CASES),
];

test.each([
  ["context frames", []],
  ["async hooks", ["--no-async-context-frame"]],
])(
  "with the AsyncLocalStorage of %s, each callback runs in the context that gave it",
  async (_name, flags) => {
    const command = [...flags, "--expose-gc", "--conditions=@aspenjs/source", PROGRAM, await scratchDirectory()];
    const { stdout } = await promisify(execFile)(process.execPath, command, { timeout: 400_000 });
    const lines = stdout.trim().split("\n");
    const faults = Object.fromEntries(lines.map((line) => JSON.parse(line) as [string, string[]]));
    expect(faults).toEqual(Object.fromEntries(NAMES.map((name) => [name, []])));
  },
  420_000,
);
