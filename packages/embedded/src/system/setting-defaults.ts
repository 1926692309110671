import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster/internal";
import { dataPaths } from "@aspenjs/data-directory";
import { backupLimits } from "@aspenjs/protocol/internal";
import { ifPresent, readFile } from "@aspenjs/runtime/internal/fs";

/** The number of voters that a cluster aims at without the option `voters`. */
export const VOTERS_DEFAULT = 3;

/** Returns the values that the node in this directory uses for the options that its `open` has left out. */
export async function defaultsOf(directory: string): Promise<object> {
  const { handOverMs, voter } = NODE_CONFIG_DEFAULTS;
  return {
    handOverMs,
    voter,
    config: { ...NODE_CONFIG_DEFAULTS, voters: VOTERS_DEFAULT },
    backups: { everyMs: backupLimits.everyMsDefault, keep: backupLimits.keepDefault },
    secret: (await ifPresent(readFile(dataPaths(directory).ownSecret, "utf8")))?.trim(),
    mdns: false,
    libp2pMdns: false,
    dhtGossip: false,
    documentGossip: false,
  };
}
