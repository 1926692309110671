import type { CallOptions } from "@aspenjs/kv";
import { decodeText, formatBytes, printableTable, UsageError } from "@aspenjs/operator/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { downloadReport, downloadTo, readDirectoryIndex } from "../../content/download.ts";
import { PieceReader } from "../../content/piece-reader.ts";
import { openBlob, type RemoteSource } from "../../content/remote-source.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { resolveBlob } from "./blob-arguments.ts";

/** The largest blob that is printed to a terminal. A larger one must be written to a file. */
const SHOWN_BYTES_MAX = 65_536;
const PIECE_BYTES = 1_048_576;

export function blobGetCommand(): AspenCommand {
  return new AspenCommand("get")
    .summary("write a blob to a file or directory")
    .description(
      "Writes a blob to a file, or to a directory if it is one. Every piece is compared with the hash. The file appears\n" +
        "when it is complete; after an interruption, the same command continues.",
    )
    .argument("<blob>", "its hash or tag")
    .argument("[file]", "the file or directory to write; - is standard output (default)", argParser(parsePath))
    .examples(
      "aspen blob get films/1 film.mkv",
      ["aspen blob get photos photos", "a directory, which must be new or empty"],
      "aspen blob get backups/shop | psql shop",
    )
    .run((invocation, blob: string, file: string | undefined) =>
      invocation.withClient(({ blobs }) =>
        writeContent(invocation, file, async (options) =>
          openBlob(blobs, await resolveBlob(blobs, blob, options), options),
        ),
      ),
    );
}

/** Downloads the content to the file, or to standard output if no file or `-` is given. */
export function writeContent(
  invocation: Invocation,
  file: string | undefined,
  open: (options: CallOptions) => Promise<RemoteSource>,
): Promise<ExitCode> {
  if (file === undefined || file === "-") return writeToOutput(invocation, file, open);
  return downloadTo(invocation, { file, mayBeDirectory: true }, open, (downloaded) =>
    invocation.print(downloadReport(file, downloaded)),
  );
}

async function writeToOutput(
  invocation: Invocation,
  file: string | undefined,
  open: (options: CallOptions) => Promise<RemoteSource>,
): Promise<ExitCode> {
  const { host, options } = invocation;
  const { output } = host.terminal;
  if (options.output.startsWith("json")) {
    throw new UsageError(`-o ${options.output} describes a file that was written; name it`);
  }
  const { pieces, byteLength } = await open({});
  const reader = new PieceReader(pieces);
  try {
    // A directory is refused only if no file is named. An explicit `-` asks for the raw bytes of any blob.
    if (file === undefined && (await readDirectoryIndex(reader, byteLength)) !== undefined) {
      throw new UsageError("the blob is a directory; name the directory to write");
    }
    if (file === undefined && output.isTty && options.output === "table") {
      await output.write(await terminalText(reader, byteLength));
      return EXIT_CODES.ok;
    }
    for await (const piece of reader.rest(PIECE_BYTES)) await output.write(piece);
    return EXIT_CODES.ok;
  } finally {
    await reader.close();
  }
}

/**
 * Reads a blob as text that is safe to print on a terminal.
 * @throws UsageError if it is too large or not UTF-8
 */
async function terminalText(reader: PieceReader, byteLength: number): Promise<string> {
  const text = byteLength > SHOWN_BYTES_MAX ? undefined : decodeText(await reader.takeAll(byteLength));
  if (text === undefined) {
    throw new UsageError(`the blob has ${formatBytes(byteLength)} that a terminal cannot show; name a file to write`);
  }
  const shown = printableTable(text);
  return shown === "" || shown.endsWith("\n") ? shown : `${shown}\n`;
}
