const SECRETS = { secretName: "d", secrets: { accepted: ["d"], retired: [], isConfigured: true } };

/** The responses of the operations on backups, with their golden bytes. */
export const BACKUP_ANSWERS = (
  [
    ["checkBackups", { nodeId: 2 }, "8301183902"],
    ["checkChanges", { nodeId: 2, changes: { unstoredMs: 7, hasBase: true } }, "8401183d028207f5"],
    ["resumeWrites", true, "8301183af5"],
    [
      "describeBackups",
      { clusterId: "a", location: "b", seriesId: "c", begun: undefined, ...SECRETS },
      "8801183b616161626163f661648381616480f5",
    ],
    ["requestBackup", { verified: "a", failure: undefined, failureCount: 2 }, "8501183c6161f602"],
  ] as const
).map(([kind, answer, bytes]) => ({ name: kind, kind, answer, bytes }));
