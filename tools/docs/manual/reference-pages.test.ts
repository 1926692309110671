/** Fails if a generated part of docs/reference differs from its definitions. `pnpm tool docs:generate` writes it again. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { format } from "oxfmt";
import { expect, test } from "vitest";
import { AspenCommand } from "../../../apps/cli/src/invocation/aspen-command.ts";
import { addGlobalOptions } from "../../../apps/cli/src/invocation/global-options.ts";
import { COMMANDS } from "../../../apps/cli/src/program.ts";
import { defineProgram } from "../../../apps/node/src/command-line.ts";
import { KNOWN_FAILURES } from "../../../apps/node/src/failures/known-failures.ts";
import { keyOf, PUBLIC_SETTING_NAMES } from "../../../apps/node/src/settings/setting-name.ts";
import { defaultText, helpText } from "../../../apps/node/src/settings/setting-value.ts";
import { SECTIONS } from "../../../apps/node/src/settings/setting.ts";
import { settingOf } from "../../../apps/node/src/settings/settings.ts";
import { coordinationFamilies, nodeFamilies } from "../../../packages/prometheus/src/index.ts";
import { ERROR_CODES, isRetryable } from "../../../packages/runtime/src/errors/error-code.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { CommandSections, prose } from "./command-sections.ts";

const PART = /(<!-- generated: (.*?) -->).*?(<!-- end -->)/gs;
const commands = await Promise.all(Object.values(COMMANDS).map((load) => load()));
const read = (path: string): string => readFileSync(join(ROOT_DIRECTORY, path), "utf8");
const table = (head: string[], rows: string[][]): string =>
  [head, head.map(() => "-"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");

/** The doc comments of the members of objects and arrays, by name. */
function commentsOf(path: string): Map<string, string> {
  const found = read(path).matchAll(/^ {2}\/\*\*((?:(?!\*\/).)*)\*\/\s+"?(\w+)[":]/gms);
  return new Map([...found].map(([, text = "", name = ""]) => [name, text.replaceAll(/\s*\n\s*\*? ?/g, " ").trim()]));
}

function quantity(name: string, value: number): string {
  const bytes = { TiB: 2 ** 40, MiB: 2 ** 20, KiB: 2 ** 10, bytes: 1 };
  const units = name.includes("Bytes") ? bytes : name.includes("Ms") ? { days: 864e5, min: 6e4, s: 1e3, ms: 1 } : {};
  const [unit, size] = Object.entries<number>(units).find(([, each]) => value % each === 0) ?? ["", 1];
  return `${(value / size).toLocaleString("en-US")} ${unit}`;
}

/** The first word of a mark names the part, and the others are its arguments. */
const PARTS: Record<string, (...words: string[]) => string | Promise<string>> = {
  commands() {
    const aspen = new AspenCommand("aspen").description("Every command of aspen takes these options.");
    addGlobalOptions(aspen);
    const ofNode = defineProgram(
      () => {},
      () => {},
    ).commands;
    const sections = new CommandSections();
    return [
      sections.of(aspen, ""),
      ...commands.map((each) => sections.of(each, "aspen")),
      ...ofNode.map((each) => sections.of(each, "aspen-node")),
    ].join("\n\n");
  },
  settings: () =>
    Object.entries(SECTIONS)
      .map(([section, title]) => {
        const names = PUBLIC_SETTING_NAMES.filter((name) => settingOf(name).section === section);
        const rows = names.map((name) => [
          `\`${keyOf(name)}\``,
          defaultText(settingOf(name)),
          prose(helpText(settingOf(name))),
        ]);
        return `## ${title}\n\n${table([section === "top" ? "setting" : `under \`[${section}]\``, "default", "meaning"], rows)}`;
      })
      .join("\n\n"),
  /** Without names, all limits of the package that have a doc comment. */
  async limits(folder, object, ...names) {
    const path = `packages/${folder}/src/limits.ts`;
    const comments = commentsOf(path);
    const module = (await import(pathToFileURL(join(ROOT_DIRECTORY, path)).href)) as Record<
      string,
      Record<string, number>
    >;
    const rows = (names.length > 0 ? names : [...comments.keys()]).map((name) => [
      `\`${name}\``,
      quantity(name, module[object]?.[name] ?? expect.unreachable(`${path} has no ${name}`)),
      comments.get(name) ?? expect.unreachable(`${name} needs a doc comment`),
    ]);
    return table(["limit", "value", "meaning"], rows);
  },
  errors() {
    const comments = commentsOf("packages/runtime/src/errors/error-code.ts");
    const rows = ERROR_CODES.map((code) => {
      const cells = comments.get(code)?.split(/ Write: (.*?)\. /);
      expect(cells, `the comment of ${code}`).toHaveLength(3);
      return [`\`${code}\`${isRetryable(code) ? " (retryable)" : ""}`, ...(cells ?? [])];
    });
    return table(["code", "meaning", "write", "what to do"], rows);
  },
  failures: () =>
    table(
      ["message", "meaning", "what to do"],
      KNOWN_FAILURES.map(({ message, meaning, remedy }) => [`\`${message}\``, meaning, remedy]),
    ),
  metrics() {
    const others = coordinationFamilies({ queues: [], locks: [], omitted: { queues: 0, locks: 0 }, ageMs: 0 });
    const rows = [...nodeFamilies([]), ...others].map(({ name, type, help }) => [`\`${name}\``, type, help]);
    return table(["metric", "type", "meaning"], rows);
  },
};

test.each(["commands", "settings", "limits", "errors", "metrics"])(
  "pnpm tool docs:generate has updated %s.md",
  async (name) => {
    const path = `docs/reference/${name}.md`;
    let page = read(path);
    expect(page).toContain(`<!-- generated: ${name}`);
    for (const [old, start, mark = "", end] of page.matchAll(PART)) {
      const [part = "", ...words] = mark.split(" ");
      const text = (await PARTS[part]?.(...words)) ?? expect.unreachable(`unknown part ${part}`);
      page = page.replace(old, () => `${start}\n\n${text}\n\n${end}`);
    }
    await expect((await format(path, page)).code).toMatchFileSnapshot(join(ROOT_DIRECTORY, path));
  },
);
