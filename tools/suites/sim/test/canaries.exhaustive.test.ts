import { CANARIES } from "../src/canaries.ts";
import { PROFILES } from "../src/canary-profiles.ts";
import { testPlantedBugs } from "./planted-bugs.ts";

testPlantedBugs(CANARIES.filter(({ name }) => name in PROFILES));
