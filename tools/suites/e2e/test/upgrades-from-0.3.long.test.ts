import { RELEASE_0_3_0 } from "../src/earlier-release.ts";
import { testEmbeddedUpgrade, testJoiningInstance } from "./embedded-upgrade.ts";
import { testQueueUpgrade } from "./queue-upgrade.ts";
import { testReplicateUpgrade } from "./replicate-upgrade.ts";
import { describeRollingUpgrade } from "./rolling-upgrade.ts";
import { testTextUpgrade } from "./text-upgrade.ts";

await describeRollingUpgrade(RELEASE_0_3_0);
testEmbeddedUpgrade(RELEASE_0_3_0);
testJoiningInstance(RELEASE_0_3_0);
testQueueUpgrade(RELEASE_0_3_0);
testReplicateUpgrade(RELEASE_0_3_0);
testTextUpgrade(RELEASE_0_3_0);
