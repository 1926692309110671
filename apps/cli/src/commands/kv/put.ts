import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { limits as apiLimits, type LeaseBinding, type SetResult } from "@aspenjs/kv";
import { encodeText, printable, UsageError, type Checked } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { freeBytes } from "@aspenjs/runtime/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { printWithValue } from "../../content/entry-content.ts";
import { openLocalFile } from "../../content/local-source.ts";
import { PieceReader } from "../../content/piece-reader.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { entryJson, entryTable } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import { showBytes } from "../../output/transfer-progress.ts";
import { commandWord } from "../../terminal/command-word.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { addLifetimeOptions, bindingOf, type LifetimeOptions } from "./lifetime-options.ts";

interface PutOptions extends LifetimeOptions {
  readonly file?: string;
  readonly prev?: boolean;
}

interface PutTarget extends LeaseBinding {
  readonly key: string;
}

const PIECE_BYTES = 1_048_576;

export function kvPutCommand(): AspenCommand {
  const command = new AspenCommand("put")
    .alias("set")
    .summary("set the value of a key")
    .description(
      "Sets the value of a key. Without a value, or with -, the value is read from standard input. Files and standard input\n" +
        "may have any size.",
    )
    .argument("<key>", "the key")
    .argument("[value]", "its value; - reads standard input, byte for byte")
    .option("--file <file>", "the content of this file is the value", argParser(parsePath))
    .option("--prev", "print the previous entry");
  return addLifetimeOptions(command)
    .examples(
      "aspen kv put greeting hello",
      ["aspen kv put film --file film.mkv", "of any size"],
      "aspen kv put photo < photo.jpg",
      "aspen kv put greeting hi --prev -o json",
      ["aspen kv put session/7 open --ttl 30s", "put it again within 30 s to keep it"],
      ["aspen kv put session/7 idle --keep-lifetime", "it ends when it would have ended"],
      ["aspen kv put member/7 here --lease 12", 'a lease ID from "aspen lease grant"'],
      ["aspen kv put -- -key -value", "arguments that start with a dash follow --"],
    )
    .run(async (invocation, key: string, text: string | undefined, options: PutOptions) => {
      const { file, prev = false } = options;
      if (file !== undefined && text !== undefined) throw new UsageError("specify either a value or --file");
      const target = { key, ...bindingOf(options) };
      if (text === undefined || text === "-") return putContent(invocation, target, file ?? "-", prev);
      await putValue(invocation, target, encodeText(text), prev);
      return hintIfFile(invocation, key, text);
    });
}

async function putValue(
  invocation: Invocation,
  target: PutTarget,
  value: Uint8Array,
  showsPrevious: boolean,
): Promise<void> {
  const set = { kind: "set", value, returnPrevious: showsPrevious, ...target } as const;
  await invocation.withClient(async (client) => {
    const result = await client.store.write(set);
    if (!showsPrevious) return invocation.print(putReport(result));
    try {
      await printWithValue(invocation, client, result.previous, previousReport(result));
    } catch (error) {
      if (error instanceof AspenError) {
        invocation.hint(`the key was set at revision ${result.revision}, but its previous value cannot be read`);
      }
      throw error;
    }
  });
}

/**
 * Warns if the value is `@` and the name of an existing file. The text itself is stored, but users of `curl` may expect
 * the content of the file to be.
 */
async function hintIfFile(invocation: Invocation, key: string, text: string): Promise<void> {
  if (!text.startsWith("@") || text.length === 1) return;
  const file = text.slice(1);
  const stats = await stat(resolve(invocation.host.workingDirectory, file)).catch(() => undefined);
  if (stats?.isFile() !== true) return;
  const command = `aspen kv put ${commandWord(key)} --file ${commandWord(file)}`;
  invocation.hint(`the value is the text "${printable(text)}"; to store the file: ${printable(command)}`);
}

/**
 * Sets a key to the content of a file or of standard input. Small content is read whole and written like any value, and
 * larger content is uploaded while it is read.
 */
async function putContent(
  invocation: Invocation,
  target: PutTarget,
  file: string,
  showsPrevious: boolean,
): Promise<ExitCode> {
  const { host } = invocation;
  const source = await openLocalFile(file, host, `store it with: aspen blob add ${commandWord(file)}`);
  const reader = new PieceReader(source.pieces());
  const start = await reader.takeAll(apiLimits.valueBytesMax + 1);
  if (start.byteLength <= apiLimits.valueBytesMax) {
    await putValue(invocation, target, start, showsPrevious);
    return EXIT_CODES.ok;
  }
  if (showsPrevious) throw new UsageError("--prev is for values of up to 1 MiB; get the previous one first");
  reader.putBack(start);
  return invocation.withClient(async ({ store }) => {
    using interruption = watchForInterruption(host);
    const { signal } = interruption;
    let movedBytes = 0;
    const status = showBytes(host, () => movedBytes, { bytesTotal: source.byteLength, isStored: true });
    try {
      const size = source.byteLength === undefined ? {} : { byteLength: source.byteLength };
      const pieces = source.byteLength === undefined ? reader.rest(PIECE_BYTES) : freedAfterUse(reader);
      const request = { ...target, ...size, source: pieces };
      const options = { signal, onProgress: (bytes: number) => void (movedBytes = bytes) };
      const result = await store.putStream(request, options).finally(() => status.end());
      await invocation.print(putReport(result));
      return EXIT_CODES.ok;
    } catch (error) {
      if (!signal.aborted) throw error;
      const isUnknown = error instanceof AspenError && error.details["outcome"] === "unknown";
      invocation.hint(`aspen: interrupted: "${printable(target.key)}" ${isUnknown ? "may have been" : "was not"} set`);
      return EXIT_CODES.failed;
    }
  });
}

/**
 * Yields the pieces of a file, and frees each one when the next is requested. That is safe because each piece has its
 * own buffer, and the upload has copied a piece by the time it asks for the next.
 */
async function* freedAfterUse(file: PieceReader): AsyncGenerator<Uint8Array, undefined> {
  for await (const piece of file.rest(Number.POSITIVE_INFINITY)) {
    yield piece;
    freeBytes(piece);
  }
}

function putReport({ revision }: Checked<SetResult>): Report {
  return { json: { revision }, table: () => `revision ${revision}`, raw: () => `${revision}\n` };
}

function previousReport({ revision, previous }: Checked<SetResult>): Omit<Report, "raw"> {
  const done = `revision ${revision}`;
  return {
    json: { revision, previous: previous === undefined ? null : entryJson(previous) },
    table: (view) =>
      previous === undefined ? `${done}; the key is new` : `${done}; previous:\n${entryTable([previous], view)}`,
  };
}
