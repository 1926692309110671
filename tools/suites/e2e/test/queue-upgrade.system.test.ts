import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testQueueUpgrade } from "./queue-upgrade.ts";

testQueueUpgrade(LAST_RELEASE);
