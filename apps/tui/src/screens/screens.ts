/** All screens, in the order of their tabs. A new screen needs a line here, and its tab needs a key in `TAB_KEYS`. */
import type { Screens } from "../state/dashboard-model.ts";
import { activityScreen } from "./activity.ts";
import { blobsScreen } from "./blobs.ts";
import { clusterScreen } from "./cluster.ts";
import { blobContentScreen, documentValuesScreen } from "./contents.ts";
import { locksScreen } from "./coordination/locks.ts";
import { queuesScreen } from "./coordination/queues.ts";
import { servicesScreen } from "./coordination/services.ts";
import { documentsScreen } from "./documents.ts";
import { eventsScreen } from "./events.ts";
import { keysScreen } from "./keys.ts";
import { leasesScreen } from "./leases.ts";
import { logScreen } from "./log.ts";
import { sqlScreen } from "./sql.ts";

export const SCREENS: Screens = [
  clusterScreen,
  activityScreen,
  keysScreen,
  sqlScreen,
  leasesScreen,
  logScreen,
  eventsScreen,
  blobsScreen,
  documentsScreen,
  locksScreen,
  queuesScreen,
  servicesScreen,
  blobContentScreen,
  documentValuesScreen,
];
