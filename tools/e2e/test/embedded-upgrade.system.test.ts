import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testEmbeddedUpgrade, testJoiningInstance, testRefusedReturn } from "./embedded-upgrade.ts";

testEmbeddedUpgrade(LAST_RELEASE);
testJoiningInstance(LAST_RELEASE);
testRefusedReturn(LAST_RELEASE);
