import { describeClient, storeCases } from "./acceptance/suite.ts";

describeClient("open", storeCases);
describeClient("connect", storeCases);
