import { formatBytes, printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import { parseHashArgument, parseTagArgument, parseTagName } from "./blob-arguments.ts";

export function blobTagCommand(): AspenCommand {
  return new AspenCommand("tag")
    .summary("name a blob, which keeps it")
    .description("Names a blob. An existing tag of this name is moved. A blob stays as long as it has a tag.")
    .argument("<name>", "the name of the tag", argParser(parseTagArgument))
    .argument("<hash>", "the hash of the blob", argParser(parseHashArgument))
    .examples(["aspen blob tag films/1 HASH", 'with a hash from "aspen blob ls"'])
    .run(async (invocation, name: string, hash: string) => {
      const tag = await invocation.withClient(({ blobs }) => blobs.tags.set(name, hash));
      await invocation.print({
        json: { name, hash: tag.hash, byteLength: tag.byteLength },
        table: () => `${printable(name)} names ${tag.hash}, ${formatBytes(tag.byteLength)}`,
        raw: () => `${tag.hash}\n`,
      });
    });
}

export function blobUntagCommand(): AspenCommand {
  return new AspenCommand("untag")
    .summary("delete a tag")
    .description("Deletes a tag. A blob that no other tag and no key names is removed after a few minutes.")
    .argument(
      "<name>",
      "the name of the tag, which is the hash for a blob that was added without one",
      argParser(parseTagName),
    )
    .examples("aspen blob untag films/1")
    .run(async (invocation, name: string) => {
      const isDeleted = await invocation.withClient(({ blobs }) => blobs.tags.delete(name));
      if (!isDeleted) throw new AspenError("not_found", `no tag "${name}"`);
      await invocation.printDone({ name, deleted: true }, `${printable(name)} is deleted`);
    });
}
