/** The dialogs that tag and untag blobs, and that remove blobs to which no tag or key refers. */
import { formatBytes, formatCount, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { labelOf, type ClusterView } from "../state/cluster-view.ts";
import type { Dialog } from "../state/dialog.ts";

const UNNAMED = "A blob that no tag and no key names is removed after a few minutes.";

/** Returns the first digits of a hash, as the list of blobs shows them. */
function shortHash(hash: string): string {
  return hash.slice(0, 12);
}

export function tagBlobDialog(hash: string): Dialog {
  return {
    title: "Tag a blob",
    fields: [{ name: "name", label: "Tag", hint: "such as films/1; an existing tag of this name is moved" }],
    review: async ({ name = "" }, { cluster, options }) => {
      if (name === "") throw new UsageError("a tag needs a name");
      const before = await cluster.client.blobs.tags.get(name, options);
      const lines = [`${name} names blob ${shortHash(hash)}, which stays as long as it has a tag.`];
      if (before !== undefined && before.hash !== hash) {
        lines.push(`It no longer names ${shortHash(before.hash)}. ${UNNAMED}`);
      }
      return { lines };
    },
    act: async ({ name = "" }, { cluster, options }) => {
      await cluster.client.blobs.tags.set(name, hash, options);
      return { kind: "done", text: `${name} names the blob` };
    },
  };
}

export function deleteTagDialog(name: string): Dialog {
  return {
    title: "Delete a tag",
    fields: [{ name: "name", label: "Tag", initial: name }],
    review: (values) => {
      if (values["name"] === "") throw new UsageError("enter the name of the tag");
      return { lines: [`Deletes the tag ${values["name"]}. ${UNNAMED}`] };
    },
    act: async (values, { cluster, options }) => {
      const deleted = values["name"] ?? "";
      const isDeleted = await cluster.client.blobs.tags.delete(deleted, options);
      if (!isDeleted) throw new AspenError("not_found", `there is no tag ${deleted}`);
      return { kind: "done", text: `the tag ${deleted} is deleted` };
    },
  };
}

export function deleteBlobDialog(hash: string): Dialog {
  return {
    title: "Delete a blob",
    review: async (_values, { cluster, options }) => {
      const status = await cluster.client.blobs.status(hash, options);
      if (status === undefined) throw new AspenError("not_found", "no member has this blob any more");
      const ownTagCount = (await cluster.client.blobs.tags.get(hash, options))?.hash === hash ? 1 : 0;
      if (status.keyCount > ownTagCount) {
        throw new AspenError("conflict", "tags or keys name this blob; delete them first");
      }
      return { lines: [`Deletes ${formatBytes(status.byteLength)} from all members. This cannot be undone.`] };
    },
    act: async (_values, { cluster, options }) => {
      await cluster.client.blobs.delete(hash, options);
      return { kind: "done", text: "the blob is deleted" };
    },
  };
}

export function collectBlobsDialog(view: ClusterView): Dialog {
  return {
    title: "Collect garbage",
    review: async (_values, { cluster, options }) => {
      const nodes = await cluster.client.blobs.collect({ isDryRun: true }, options);
      const lines = nodes.map(
        ({ nodeId, removedBlobs, removedBytes }) =>
          `Node ${labelOf(view, nodeId)} removes ${formatCount(removedBlobs)} ${removedBlobs === 1 ? "blob" : "blobs"}, ${formatBytes(removedBytes)}.`,
      );
      return { lines: [...lines, "No tag and no key has named them for a few minutes."] };
    },
    act: async (_values, { cluster, signal }) => {
      const nodes = await cluster.client.blobs.collect({}, { deadlineMs: limits.changeDeadlineMs, signal });
      const removedBytes = nodes.reduce((sum, node) => sum + node.removedBytes, 0);
      return { kind: "done", text: `${formatBytes(removedBytes)} were freed on ${nodes.length} nodes` };
    },
  };
}
