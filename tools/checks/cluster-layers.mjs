/**
 * The folders of `packages/cluster/src`, from the bottom to the top. A folder may import `limits.ts` and the folders of
 * earlier rows, but not the others of its own row. A name stands for the files directly in that folder.
 */
const clusterLayers = [
  ["migrations", "tasks"],

  ["core/network", "core/observation", "core/space"],
  ["core/replication"],
  ["core/secrets"],
  ["core/tickets"],

  ["foundation"],

  ["clients/local"],
  ["clients"],

  ["membership/admission", "membership/peers"],
  ["membership/bootstrap", "membership/registry"],
  ["membership/changes"],
  ["membership/formation"],
  ["membership/departure"],

  ["features/expiry"],
  ["features/comparison", "features/leases", "features/rotation", "features/write-level"],
  ["features/keys", "features/status", "features/time"],
  ["features/streams/sending"],
  ["features/streams/log", "features/streams/watch"],
  ["features/streams"],

  ["content/blobs"],
  ["content/documents/catalog"],
  ["content/documents/sync"],
  ["content/documents/replicas", "content/documents/transfers"],
  ["content/documents"],
  ["content/backup/parts"],
  ["content/backup/changes"],
  ["content/backup/documents"],
  ["content/backup/automatic"],
  ["content/backup/replacement"],
  ["content/backup"],

  ["node"],

  ["default/documents"],
  ["default", "memory"],
];

const CLUSTER = "^packages/cluster/src/";

/** @param {readonly string[]} folders */
const clusterFiles = (folders) => `${CLUSTER}(${folders.join("|")})/[^/]+$`;

/** @param {string} testFiles matches the files that may import anything */
export const clusterRules = (testFiles) => [
  ...clusterLayers.flatMap((row, position) =>
    row.map((folder) => ({
      name: `cluster-layer-${folder.replaceAll("/", "-")}`,
      comment: "a folder imports only those below it in clusterLayers: declare an interface, and let node pass it in",
      severity: "error",
      from: { path: clusterFiles([folder]), pathNot: testFiles },
      to: {
        path: CLUSTER,
        pathNot: [`${CLUSTER}limits\\.ts$`, clusterFiles([folder, ...clusterLayers.slice(0, position).flat()])],
      },
    })),
  ),
  {
    name: "cluster-layer-unlisted",
    comment: "every file but the entries and limits.ts belongs in a folder that clusterLayers lists",
    severity: "error",
    from: {},
    // A rule about modules also finds a file without imports. It needs a number of dependents, and 100 is the highest.
    module: {
      path: CLUSTER,
      pathNot: [`${CLUSTER}(index|internal|limits)\\.ts$`, clusterFiles(clusterLayers.flat()), testFiles],
      numberOfDependentsLessThan: 100,
    },
  },
  {
    name: "cluster-limits-are-lowest",
    comment: "every layer may import limits.ts, so it imports none",
    severity: "error",
    from: { path: `${CLUSTER}limits\\.ts$` },
    to: { path: CLUSTER },
  },
  {
    name: "cluster-content-is-wired-in-node",
    comment: "the rest of cluster reaches blobs and documents through interfaces of its own",
    severity: "error",
    from: { path: CLUSTER, pathNot: [`${CLUSTER}(content|node)/`, testFiles] },
    to: { path: `${CLUSTER}content/` },
  },
  {
    name: "cluster-content-knows-no-features",
    comment: "content and features are siblings, which meet in node",
    severity: "error",
    from: { path: `${CLUSTER}content/`, pathNot: testFiles },
    to: { path: `${CLUSTER}features/` },
  },
];
