import {
  compactDataDirectory as compact,
  type CompactDataDirectoryOptions as Options,
} from "@aspenjs/data-directory/fs";
import type { NodeConfig } from "../foundation/node-config.ts";

/** Which stopped node to compact, and whether to upgrade its format too. */
export type CompactDataDirectoryOptions = Options & { readonly config?: Partial<NodeConfig> };

/** `compactDataDirectory` of `@aspenjs/data-directory/fs`, for the whole configuration of a node. */
export const compactDataDirectory: (options: CompactDataDirectoryOptions) => ReturnType<typeof compact> = compact;
