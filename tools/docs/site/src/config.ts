/** The settings of VitePress. It builds from a copy of the pages' files, so paths here are relative to that folder. */
import type { DefaultTheme, UserConfig } from "vitepress";
import { isPage, resolveLink, slugify } from "./links.ts";

export const CONTENTS = "docs/README.md";
export const isImage = (file: string): boolean => /\.(png|svg)$/.test(file);

/**
 * The tokenizers of the site's search. A word like `data-dir` is indexed both whole and in parts, and a query keeps it
 * whole. VitePress sends the source text of these functions to the browser, so they cannot use outer variables.
 */
const SEARCH = {
  options: { tokenize: (text: string) => [/[\p{L}\d]+/gu, /\w+([_-]\w+)+/g].flatMap((word) => text.match(word) ?? []) },
  searchOptions: { tokenize: (text: string) => text.match(/[\p{L}\d]+([_-]\w+)*/gu) ?? [] },
};

/** Returns a file's path in the site. A README becomes an index page, and a source file is served as plain text. */
export function sitePath(file: string): string {
  if (isPage(file)) return file.replace(/README\.md$/, "index.md");
  return isImage(file) ? file : `${file.replaceAll(/(^|\/)\./g, "$1_")}.txt`;
}

/** Returns the VitePress settings. @param contents the table of contents, whose sections become the sidebar */
export function siteConfig(files: readonly string[], contents: string): UserConfig<DefaultTheme.Config> {
  const address = (page: string, link: string): string => {
    const target = resolveLink(page, link, files);
    return target === undefined ? link : `/${sitePath(target.file)}${target.hash}`;
  };
  const sidebar = contents
    .split("\n## ")
    .slice(1)
    .map((section, position) => ({
      text: section.slice(0, section.indexOf("\n")),
      collapsed: position > 0,
      items: [...section.matchAll(/^(?:\||-) \[`?(.+?)`?\]\((.+?)\)/gm)].map(([, text = "", link = ""]) => ({
        text,
        link: address(CONTENTS, link),
      })),
    }));
  return {
    title: "Aspen",
    description: "A replicated key-value store that runs inside your Node.js service",
    // The styles make room for wide tables and diagrams. The empty icon saves browsers a request that would fail.
    head: [
      ["style", {}, ".VPDoc .content-container { max-width: none !important }"],
      ["style", {}, ".diagram { background: white; overflow-x: auto } .diagram .flowchart { min-width: 900px }"],
      ["link", { rel: "icon", href: "data:," }],
    ],
    themeConfig: {
      nav: [
        { text: "Install", link: "/docs/operations/install" },
        { text: "Concepts", link: "/docs/concepts" },
        { text: "Contents", link: "/docs/" },
        { text: "API", link: "/api/index.html", target: "_self" },
      ],
      sidebar,
      outline: [2, 3],
      search: { provider: "local", options: { detailedView: true, miniSearch: SEARCH } },
    },
    // The warning limit is raised because the search index is one large file, which loads only on demand.
    vite: { build: { chunkSizeWarningLimit: 2_000 } },
    markdown: {
      linkify: false,
      attrs: { disable: true },
      anchor: { slugify },
      config(markdown) {
        markdown.core.ruler.push("links-and-diagrams", ({ tokens, env }) => {
          const { relativePath } = env as { relativePath: string };
          for (const token of tokens.filter(({ type, info }) => type === "fence" && info === "mermaid")) {
            token.type = "html_block";
            token.content = `<Diagram source="${markdown.utils.escapeHtml(token.content)}" />`;
          }
          for (const token of tokens.flatMap(({ children }) => children ?? [])) {
            const link = token.attrGet("href") ?? "#";
            if (!link.startsWith("#")) token.attrSet("href", address(relativePath, link));
            if (token.type === "code_inline") token.attrSet("v-pre", "");
          }
        });
      },
    },
  };
}
