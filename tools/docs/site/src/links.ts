/**
 * Resolves and checks the links of the pages, which are written to work on a git host. VitePress itself checks neither
 * their anchors nor links to source files.
 */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import MarkdownIt from "markdown-it";

const markdown = new MarkdownIt({ html: true });

export const isPage = (file: string): boolean => file.endsWith(".md") && !/(^\.|\/api-report\.md$)/.test(file);

/** The anchor that GitHub gives a heading. */
export const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");

/** Returns the file and anchor that a link points to, or `undefined` for another site. A folder means its README. */
export function resolveLink(
  page: string,
  link: string,
  files: readonly string[],
): { file: string; hash: string } | undefined {
  if (URL.canParse(link)) return undefined;
  const [, path = "", hash = ""] = /^([^#]*)(.*)$/.exec(decodeURI(link)) ?? [];
  const file = path === "" ? page : posix.join(posix.dirname(page), path);
  return { file: files.includes(file) ? file : posix.join(file, "README.md"), hash };
}

/** Returns the files that pages link to. Throws with all links whose file or heading does not exist. */
export function checkLinks(root: string, files: readonly string[]): Set<string> {
  const pages = new Map(files.filter(isPage).map((page) => [page, readPage(join(root, page))]));
  const linked = new Set<string>();
  const dead: string[] = [];
  for (const [page, { links }] of pages) {
    for (const link of links) {
      const { file, hash = "" } = resolveLink(page, link, files) ?? {};
      if (file === undefined) continue;
      if (!files.includes(file) || pages.get(file)?.hashes.has(hash) === false) dead.push(`${page}: ${link}`);
      linked.add(file);
    }
  }
  if (dead.length > 0) throw new Error(`these links lead to no file, README or heading:\n${dead.join("\n")}`);
  return linked;
}

function readPage(path: string): { links: string[]; hashes: Set<string> } {
  const tokens = markdown.parse(readFileSync(path, "utf8"), {});
  const hashes = new Set([""]);
  for (const { children } of tokens.filter((_, position) => tokens[position - 1]?.type === "heading_open")) {
    const first = `#${slugify((children ?? []).map(({ content }) => content).join(""))}`;
    let hash = first;
    for (let repeat = 1; hashes.has(hash); repeat += 1) hash = `${first}-${repeat}`;
    hashes.add(hash);
  }
  const inline = tokens.flatMap(({ children }) => children ?? []);
  return { links: inline.flatMap((token) => token.attrGet("href") ?? token.attrGet("src") ?? []).map(String), hashes };
}
