import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { documentNameProblem } from "@aspenjs/kv/internal";
import { UsageError } from "@aspenjs/operator/internal";
import { parseDocument, type DocumentArgument } from "../../src/commands/doc/document-argument.ts";

export const target = defineTarget<DocumentArgument>({
  name: "cli/document-argument",
  decodes: "a document on the command line",
  covers: ["parseDocument"],
  frameBytesMax: 4_096,
  seeds: () => ["notes", "notes.aspendoc", "./notes", "a b", "aspendoc"].map(bytesOf),
  dictionary: ["/", ".aspendoc", "\u0000", "\u001b", " "].map(bytesOf),
  decode: throwing((bytes) => parseDocument(textOf(bytes)), UsageError),
  encode: {
    form: "normal",
    write: (document) => bytesOf(document.kind === "cluster" ? document.name : document.path),
  },
  check: (document) => {
    const problem = document.kind === "cluster" ? documentNameProblem(document.name) : undefined;
    if (problem !== undefined) throw new Error(problem);
  },
  canaries: [
    {
      name: "names that the cluster refuses",
      file: "apps/cli/src/commands/doc/document-argument.ts",
      find: "  if (problem !== undefined) throw new UsageError(problem);\n",
      replace: "",
    },
  ],
});
