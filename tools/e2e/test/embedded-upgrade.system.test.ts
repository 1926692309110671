import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testEmbeddedUpgrade, testJoiningCopy, testRefusedReturn } from "./embedded-upgrade.ts";

testEmbeddedUpgrade(LAST_RELEASE);
testJoiningCopy(LAST_RELEASE);
testRefusedReturn(LAST_RELEASE);
