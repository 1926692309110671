/** The folders of `packages/client/src`, from the bottom up. The files beside them are `.`. */
const clientLayers = [
  ["arguments", "connections", "tracing"],
  ["calls"],
  ["sending"],
  ["reads", "streams", "writes"],
  ["pipeline", "platform"],
  ["blobs", "documents"],
  ["backup", "keys"],
  ["."],
  ["lazy"],
  ["system", "tracking"],
  ["libp2p"],
];

const CLIENT = "^packages/client/src/";
/** An entry point only names what other packages may use. */
const ENTRIES = "/(index|internal)\\.ts$";

/** @param {readonly string[]} folders */
const clientFiles = (folders) =>
  `${CLIENT}(${folders.map((folder) => (folder === "." ? "[^/]+$" : `${folder}/`)).join("|")})`;

/** @param {string} testFiles matches the files that may import anything */
export const clientRules = (testFiles) =>
  clientLayers.flatMap((row, position) =>
    row.map((folder) => ({
      name: `client-layer-${folder === "." ? "top" : folder}`,
      comment: "a folder imports only those below it in clientLayers, which must list every folder",
      severity: "error",
      from: { path: clientFiles([folder]), pathNot: [testFiles, ENTRIES] },
      to: {
        path: CLIENT,
        pathNot: [`${CLIENT}limits\\.ts$`, clientFiles([folder, ...clientLayers.slice(0, position).flat()])],
      },
    })),
  );
