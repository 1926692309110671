// The other cases wait for real time and write much, so `acceptance.system.test.ts` runs them on the first two clients.
import { clientCases, describeClient } from "./acceptance/suite.ts";

describeClient("open", clientCases);
describeClient("connect", clientCases);
describeClient("openLazily", clientCases);
