import { RELEASE_0_6_0 } from "../src/earlier-release.ts";
import { testEmbeddedUpgrade, testJoiningInstance, testReturnUntilTtlStep } from "./embedded-upgrade.ts";
import { testMixedClients } from "./mixed-clients.ts";
import { testQueueUpgrade } from "./queue-upgrade.ts";
import { testReplicateUpgrade } from "./replicate-upgrade.ts";
import { describeRollingUpgrade } from "./rolling-upgrade.ts";
import { describeSleepUpgrade } from "./sleep-upgrade.ts";
import { testTextUpgrade } from "./text-upgrade.ts";

await describeRollingUpgrade(RELEASE_0_6_0);
await describeSleepUpgrade(RELEASE_0_6_0);
testEmbeddedUpgrade(RELEASE_0_6_0);
testJoiningInstance(RELEASE_0_6_0);
testReturnUntilTtlStep(RELEASE_0_6_0);
testMixedClients(RELEASE_0_6_0);
testQueueUpgrade(RELEASE_0_6_0);
testReplicateUpgrade(RELEASE_0_6_0);
testTextUpgrade(RELEASE_0_6_0);
