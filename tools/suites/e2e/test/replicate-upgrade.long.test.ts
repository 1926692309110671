import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testReplicateUpgrade } from "./replicate-upgrade.ts";

testReplicateUpgrade(LAST_RELEASE);
