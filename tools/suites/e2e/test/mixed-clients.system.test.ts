import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testMixedClients } from "./mixed-clients.ts";

testMixedClients(LAST_RELEASE);
