import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testTextUpgrade } from "./text-upgrade.ts";

testTextUpgrade(LAST_RELEASE);
