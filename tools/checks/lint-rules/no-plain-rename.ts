import type { Rule } from "./rule.ts";

const MODULE = /^node:fs(\/promises)?$/;
const NAME = /^rename(Sync)?$/;
const message = "Use renameOver of runtime. A plain rename fails on Windows while a virus scanner reads the file.";

/** Reports imports of Node's `rename`. No test on Linux or macOS would notice its failure on Windows. */
export const noPlainRename: Rule = {
  create: (context) => ({
    ImportSpecifier(node) {
      const { parent, imported } = node;
      if (parent.type !== "ImportDeclaration" || !MODULE.test(parent.source.value)) return;
      if (imported.type === "Identifier" && NAME.test(imported.name)) context.report({ node, message });
    },
  }),
};
