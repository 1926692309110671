/**
 * The programs that a Markdown page shows. Each `ts` or `js` block starts one, and a block marked `ts continued` adds to
 * the one before it. A block marked `ts browser` starts a program for a web page, which is type-checked but not run. There
 * is no mark that exempts a block.
 */
export interface PageProgram {
  /** The line of the page on which its first block starts. */
  readonly line: number;
  readonly language: "ts" | "js";
  readonly isForBrowser?: true;
  /** The program's text. Empty lines replace the rest of the page, so that errors have the page's line numbers. */
  readonly code: string;
}

interface Block {
  readonly line: number;
  readonly info: string;
  readonly lines: string[];
}

const FENCE = /^(?<margin>[\s>]*)(?<fence>`{3,}|~{3,})\s*(?<info>[^`]*?)\s*$/;
const SCRIPT_LANGUAGE = /^([cm]?[jt]sx?|typescript|javascript|node)\b/i;

/** Extracts the programs of a Markdown page. @throws Error for a block of code that would not be checked */
export function pagePrograms(page: string): PageProgram[] {
  const programs: PageProgram[] = [];
  for (const { line, info, lines } of blocksOf(page)) {
    if (!SCRIPT_LANGUAGE.test(info)) continue;
    const previous = programs.at(-1);
    const append = (code: string): string => code + "\n".repeat(line + 1 - code.split("\n").length) + lines.join("\n");
    if (info === "ts" || info === "js") {
      programs.push({ line, language: info, code: append("") });
    } else if (info === "ts browser") {
      programs.push({ line, language: "ts", isForBrowser: true, code: append("") });
    } else if (previous !== undefined && info === `${previous.language} continued`) {
      programs[programs.length - 1] = { ...previous, code: append(previous.code) };
    } else {
      throw new Error(
        `line ${line}: write "ts", "js", "ts browser", or "ts continued" after a ts block, instead of "${info}"`,
      );
    }
  }
  return programs;
}

function blocksOf(page: string): Block[] {
  const blocks: Block[] = [];
  let open: { readonly block: Block; readonly margin: string; readonly fence: string } | undefined;
  for (const [position, text] of page.split(/\r?\n/).entries()) {
    const { margin = "", fence, info = "" } = FENCE.exec(text)?.groups ?? {};
    if (open === undefined) {
      if (fence !== undefined) open = { block: { line: position + 1, info, lines: [] }, margin, fence };
    } else if (fence?.startsWith(open.fence) === true && info === "") {
      blocks.push(open.block);
      open = undefined;
    } else {
      open.block.lines.push(text.slice(open.margin.length));
    }
  }
  if (open !== undefined) throw new Error(`line ${open.block.line}: the block does not end`);
  return blocks;
}
