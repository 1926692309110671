/**
 * Makes the links of a package's README work inside its tarball. The README links to pages all over the repository, so
 * the tarball gets a copy of each of them in the folder `manual`. Those pages link to further pages, and following these
 * would copy the whole repository. So such a link becomes plain text, unless its target is in the tarball anyway.
 */
import { posix } from "node:path";

export const PAGES_FOLDER = "manual";

/** Matches a fenced block or inline code, which stay as they are, or a link to a file of the repository. */
const CODE_OR_LINK =
  /^```[\s\S]*?^```|`[^`\n]*`|!?\[(?<text>(?:[^[\]]|\[\])*)\]\((?<file>[^)#:\s]+)(?<anchor>#[^)]*)?\)/gm;

/**
 * Returns the README and the files that it links to, by their paths in the tarball.
 * @param readme the path of the README in the repository, with forward slashes
 * @param read reads a file of the repository
 */
export function packedPages(readme: string, read: (path: string) => Buffer): Map<string, Buffer | string> {
  const linked = linkedFiles(readme, read(readme).toString());
  const places = new Map(linked.map((path) => [path, posix.join(PAGES_FOLDER, path)])).set(readme, "README.md");
  const packed = [...places].map(([path, place]) => {
    const content = read(path);
    return [place, path.endsWith(".md") ? withPackedLinks(path, content.toString(), places) : content] as const;
  });
  return new Map(packed);
}

/** Lists the files that a page links to. The page's own path and the results begin at the same folder. */
export function linkedFiles(page: string, markdown: string): string[] {
  return [...markdown.matchAll(CODE_OR_LINK)].flatMap(({ groups }) =>
    groups?.["file"] === undefined ? [] : [posix.join(posix.dirname(page), groups["file"])],
  );
}

function withPackedLinks(page: string, markdown: string, places: ReadonlyMap<string, string>): string {
  const folder = posix.dirname(places.get(page) ?? "");
  return markdown.replaceAll(CODE_OR_LINK, (match, text: string, file: string | undefined, anchor: string = "") => {
    if (file === undefined) return match;
    const place = places.get(posix.join(posix.dirname(page), file));
    if (place === undefined) return text;
    return `${match.startsWith("!") ? "!" : ""}[${text}](${posix.relative(folder, place)}${anchor})`;
  });
}
