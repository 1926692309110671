/** Runs a node of an installed Aspen, of any version, in this process. */
import { createRequire, registerHooks } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { AspenClient } from "@aspenjs/client";

type EmbeddedClient = AspenClient & { readonly nodeId: number };

interface Library {
  readonly open: (options: object) => Promise<EmbeddedClient>;
}

export const PACKAGE = "aspen";

/** Opens a node with the package that is installed in the project. Later imports of that package find it too. */
export async function openInstalled(project: string, options: object): Promise<EmbeddedClient> {
  resolveFrom(project);
  return ((await import(PACKAGE)) as Library).open(options);
}

/** Loads the package that is installed in the project. Unlike `openInstalled`, it works for several projects at once. */
export function requireInstalled(project: string): Library {
  return createRequire(resolve(project, "main.js"))(PACKAGE) as Library;
}

/** Makes this node the leader. It rejects until the cluster is complete. */
export async function leadThreeVoters(aspen: EmbeddedClient): Promise<void> {
  const { leader, membership } = await aspen.cluster.currentState();
  if (membership.voters.length !== 3) throw new Error("the cluster does not have three voters");
  if (leader !== aspen.nodeId) await aspen.cluster.transferLeadership(aspen.nodeId);
}

/** Takes Aspen from the project, and gives its adapter the `express-session` of this tool, which the project may lack. */
function resolveFrom(project: string): void {
  const parents = new Map([
    [PACKAGE, pathToFileURL(resolve(project, "index.js")).href],
    ["express-session", import.meta.url],
  ]);
  registerHooks({
    resolve(specifier, context, next) {
      const parentURL = parents.get(specifier.split("/")[0] ?? "") ?? context.parentURL;
      return next(specifier, { ...context, parentURL });
    },
  });
}
