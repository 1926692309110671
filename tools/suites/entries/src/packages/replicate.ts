import { readdirSync } from "node:fs";
import { join } from "node:path";
import { replicate, type Replicated } from "@aspenjs/replicate";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { subject, whole, type Table } from "../table.ts";

const OPTIONAL = ["undefined"] as const;
const ABSENT = ["undefined", "null"] as const;
const DEADLINE = ["undefined", "fraction", "infinity"] as const;

const list = () => ({
  version: 1,
  initial: [[0]],
  apply: (state: number[][], item: number[]) => ({ state: [...state, item], result: item }),
  save: (state: number[][]) => JSON.stringify(state),
  load: (saved: Buffer) => JSON.parse(saved.toString()) as number[][],
});
const callOptions = () => ({ signal: new AbortController().signal, deadlineMs: 30_000 });
const first = (state: number[][]) => state[0];
const ignore = () => {};

const start = subject({
  setUp: ({ directory }) => directory,
  stored: (directory) => readdirSync(directory),
  calls: {
    replicate: {
      args: (directory) => [
        list(),
        {
          directory: join(directory, "node"),
          onWaiting: ignore,
          onError: ignore,
          acceptChangedOutcomes: false,
          logger: whole(SILENT_LOGGER),
          ...callOptions(),
        },
      ],
      run: (_, machine, options) => replicate(machine, options),
      accepts: {
        "0.version": OPTIONAL,
        "0.initial": "anything",
        "1.onWaiting": ABSENT,
        "1.onError": ABSENT,
        "1.acceptChangedOutcomes": ABSENT,
        "1.logger": OPTIONAL,
        "1.signal": ABSENT,
        "1.deadlineMs": DEADLINE,
      },
      refused: (directory) => [
        [{ ...list(), initial: [[Number.NaN]] }, { directory }],
        ...[{ peers: "a:1" }, { peers: [1] }, { listen: {} }, { secret: 1 }].map((more) => [
          list(),
          { directory, ...more },
        ]),
      ],
      dispose: (node: Replicated<unknown, unknown, unknown>) => node.close(),
    },
  },
});

const running = subject({
  setUp: ({ directory }) => replicate(list(), { directory }),
  tearDown: (node) => node.close(),
  stored: (node) => node.read(),
  objects: (node) => ({ Replicated: node }),
  calls: {
    "Replicated.submit": {
      args: () => [[1, 2], { id: "first", ...callOptions() }],
      run: (node, command, options) => node.submit(command, options),
      accepts: { "0": "anything", "1": OPTIONAL, "1.id": OPTIONAL, "1.signal": ABSENT, "1.deadlineMs": DEADLINE },
      refused: () => [[Number.NaN], [1n], [ignore], [Uint8Array.of(1)], [Array(2)], [new Map()], ["a".repeat(2 ** 22)]],
    },
    "Replicated.read": {
      args: () => [first, callOptions()],
      run: (node, select, options) => node.read(select, options),
      accepts: { "0": OPTIONAL, "1": ABSENT, "1.signal": ABSENT, "1.deadlineMs": DEADLINE },
      refused: () => [[async () => {}], [() => ignore]],
    },
    "Replicated.readLocal": {
      args: () => [first],
      run: (node, select) => node.readLocal(select),
      accepts: { "0": ABSENT },
    },
    "Replicated.changes": {
      args: () => [first, { signal: new AbortController().signal }],
      run: (node, select, options) => node.changes(select, options).next(),
      accepts: { "0": OPTIONAL, "1": ABSENT, "1.signal": ABSENT },
    },
  },
});

export default {
  subjects: { start, running },
  unchecked: { "Replicated.close": "It takes no argument, and each row calls it at its end." },
} satisfies Table;
