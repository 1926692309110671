import { encodeText, formatBytes, parseJson, UsageError } from "@aspenjs/operator/internal";
import { openLocalFile } from "../../../content/local-source.ts";
import { limits } from "../../../limits.ts";
import type { Host } from "../../../terminal/host.ts";
import { readLines } from "../../../terminal/line-reader.ts";
import { textChunks } from "../../../terminal/text-chunks.ts";
import { toJsonText } from "../json-text.ts";

/**
 * Reads the jobs from a file or standard input: one for each line that is not blank, or a single job if the whole input
 * is one JSON value. Everything is read before any job is added, so that a mistake in a late line adds nothing.
 * @throws UsageError
 */
export async function readJobs(host: Host, path: string, isText: boolean): Promise<Uint8Array[]> {
  const pieces = (await openLocalFile(path, host, "specify a file with one job on each line")).pieces();
  const source = path === "-" ? "standard input" : path;
  const lines: { readonly number: number; readonly text: string }[] = [];
  for await (const line of readLines(textChunks(pieces), limits.jobSourceBytesMax)) {
    if (line.kind === "overlong" || line.endOffset > limits.jobSourceBytesMax) {
      throw new UsageError(`${source} has more than ${formatBytes(limits.jobSourceBytesMax)}; add it in parts`);
    }
    const decoded = Buffer.from(line.bytes).toString();
    // Concatenated files may have a byte order mark at the start of any line, and old Mac files end lines with CR
    // alone.
    for (const text of decoded.replace(/^\ufeff/, "").split("\r")) {
      if (text.trim() !== "") lines.push({ number: line.number, text });
    }
  }
  if (!isText && lines.length > 1 && parseJson(lines[0]?.text ?? "") === undefined) {
    // JSON has line breaks only between its tokens, so the lines can be joined.
    const parts = lines.map(({ text }) => text.trim());
    if (parseJson(parts.join("\n")) !== undefined) return [encodeText(parts.join(""))];
  }
  return lines.map(({ number, text }) => encodeText(toJsonText(text, isText, `line ${number} of ${source}`)));
}
