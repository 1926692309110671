import { simulateCoordination } from "./simulations/coordination/simulate-coordination.ts";
import { simulateRestores } from "./simulations/deploys/restores/simulate-restores.ts";
import { simulateDeploys, simulateDiscovery } from "./simulations/deploys/simulate-deploys.ts";
import { simulateExpiry } from "./simulations/expiry/simulate-expiry.ts";
import { simulateTexts } from "./simulations/yjs/simulate-texts.ts";

/** The simulations other than the general one (`simulateRun`). A seed is their only option. */
export const SUITES = {
  coordination: {
    simulate: simulateCoordination,
    description: "simulate programs that use locks, queues and the other primitives of coordination",
  },
  deploys: {
    simulate: simulateDeploys,
    description: "simulate copies of a service that are started, replaced, cloned and scaled",
  },
  discovery: {
    simulate: simulateDiscovery,
    description: "simulate deploys of copies that have no list of members, and find each other by discovery",
  },
  expiry: {
    simulate: simulateExpiry,
    description: "simulate bursts of expiring keys beside calls, changes of leader, restores and wrong clocks",
  },
  restores: {
    simulate: simulateRestores,
    description: "simulate deploys that make backups, lose their disks, and restore",
  },
  texts: { simulate: simulateTexts, description: "simulate peers that edit and compact a shared text" },
};

export type SuiteName = keyof typeof SUITES;
