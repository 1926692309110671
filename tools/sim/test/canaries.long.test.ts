import { COMMON_BUGS, testPlantedBugs } from "./planted-bugs.ts";

testPlantedBugs(COMMON_BUGS);
