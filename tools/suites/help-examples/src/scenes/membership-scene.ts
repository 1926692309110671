/**
 * The scene for examples that change the membership, on nodes that are started one by one. A removed node cannot
 * return, so later examples run with other node IDs than the help text shows.
 */
import type { Note, Scene } from "../scene.ts";
import type { Job, Shell } from "../shell.ts";
import { NEW_SECRET, nodeFile, startNode } from "./clusters.ts";

export const membershipScene: Scene = {
  name: "membership",
  takes: /aspen cluster (init|add-learner|promote|replace|change-membership|remove) /,
  async open(shell) {
    await shell.run(NEW_SECRET);
    const nodes = new Map<number, Job>();
    const start = async (id: number, directory = String(id)): Promise<void> => {
      nodes.set(id, await startNode(shell, directory, id));
    };
    const fail = async (id: number): Promise<void> => nodes.get(id)?.kill();
    await Promise.all([1, 2, 3, 4].map((id) => start(id)));
    return [
      await secondCluster(shell),
      { when: /promote 4 --replace/, before: "aspen cluster change-membership --voters 1,2,3 --retain-removed" },
      {
        when: /replace 2 --node-file/,
        before: async () => void (await Promise.all([start(5, "var/lib/aspen-4"), fail(3)])),
        replace: [["replace 2", "replace 3"]],
      },
      {
        when: /replace 2 4/,
        before: async () => {
          await Promise.all([start(6), start(7)]);
          for (const id of [6, 7]) await shell.run(`aspen cluster add-learner --node-file ${id}/node.json --wait`);
          await fail(4);
        },
        replace: [["2 4", "4 6"]],
      },
      { when: /change-membership/, replace: [["1,2,4", "1,5,7"]] },
      { when: /remove 3/, replace: [["3", "6"]] },
    ];
  },
};

/** Starts the nodes of a second cluster, for the example that initializes by addresses instead of node files. */
async function secondCluster(shell: Shell): Promise<Note> {
  await Promise.all([1, 2].map((id) => startNode(shell, `second/${id}`, id)));
  const members = [1, 2].map((id) => {
    const { peerId, port } = nodeFile(shell, `second/${id}`);
    return [new RegExp(` ${id}=\\S+`), ` ${id}=${peerId}@/ip4/127.0.0.1/tcp/${port}`] as const;
  });
  return {
    when: /init --member/,
    before:
      "aspen cluster ticket --access admin --secret-file cluster.secret --node-file second/1/node.json > second/ticket",
    replace: [...members, [/^/, "ASPEN_TICKET=$(cat second/ticket) "]],
  };
}
