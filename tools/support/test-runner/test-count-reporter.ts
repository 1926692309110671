import { writeFileSync } from "node:fs";
import type { Reporter, SerializedError, TestCase, TestModule, Vitest } from "vitest/node";
import { RETRY_MARK } from "./set-up.ts";

export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  /** One line for each set-up that has run twice. */
  readonly retried: readonly string[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  /**
   * Describes failures that `failed` omits: errors of whole files or suites, errors outside any test, and tests that
   * passed only when Vitest repeated them.
   */
  readonly broken: readonly string[];
}

/** The environment variable that names the file for the counts. `run-tests.ts` sets it. */
export const COUNTS_FILE_VARIABLE = "ASPEN_TEST_COUNTS_FILE";

/**
 * Counts the results of a run. Vitest's own JSON report is not enough, because it leaves out why a test was skipped,
 * and the errors that belong to no test.
 */
export default class TestCountReporter implements Reporter {
  readonly #retried: string[] = [];
  #vitest: Vitest | undefined;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onUserConsoleLog({ content, taskId = "" }: { readonly content: string; readonly taskId?: string }): void {
    const file = this.#vitest?.state.idMap.get(taskId)?.file.name ?? "outside of any test";
    for (const line of content.split("\n")) if (line.startsWith(RETRY_MARK)) this.#retried.push(`${line} (${file})`);
  }

  /** Prints a failure at once. Vitest does so only at the end of the run, which an interrupted run never reaches. */
  onTestCaseResult(testCase: TestCase): void {
    const result = testCase.result();
    if (result.state !== "failed") return;
    const reasons = result.errors.map(reasonOf).join("\n");
    console.log(`failed: ${testCase.module.relativeModuleId} > ${testCase.fullName}\n${reasons}`);
  }

  onTestRunEnd(testModules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    const tests = testModules.flatMap((testModule) => [...testModule.children.allTests()]);
    const flaky = tests.filter((test) => test.diagnostic()?.flaky === true);
    const counts: TestCounts = {
      passed: tests.filter((test) => test.result().state === "passed").length - flaky.length,
      failed: tests.filter((test) => ["failed", "pending"].includes(test.result().state)).length,
      retried: this.#retried,
      skipped: tests.flatMap((test) => {
        const result = test.result();
        if (result.state !== "skipped") return [];
        return [
          { name: `${test.module.relativeModuleId} > ${test.fullName}`, reason: result.note ?? "no reason given" },
        ];
      }),
      broken: [
        ...flaky.map((test) => `${test.module.relativeModuleId} > ${test.fullName} passed only when it was repeated`),
        ...testModules
          .filter((testModule) => testModule.errors().length > 0)
          .map((testModule) => `${testModule.relativeModuleId}: ${testModule.errors()[0]?.message ?? ""}`),
        ...testModules
          .flatMap((testModule) => [...testModule.children.allSuites()])
          .filter((suite) => suite.errors().length > 0)
          .map((suite) => `${suite.module.relativeModuleId} > ${suite.fullName}: ${suite.errors()[0]?.message ?? ""}`),
        ...unhandledErrors.map((error) => `outside of any test: ${reasonOf(error)}`),
      ],
    };
    const file = process.env[COUNTS_FILE_VARIABLE];
    if (file !== undefined) writeFileSync(file, JSON.stringify(counts));
  }
}

/** The messages of an error and its causes, with the lines of the project's own code. */
function reasonOf({ message, stack, cause }: SerializedError): string {
  const lines = (stack ?? message).split("\n").filter((line) => !line.includes("node_modules"));
  const reason = lines.join("\n");
  return typeof cause === "object" && cause !== null ? `${reason}\ncaused by ${reasonOf(cause)}` : reason;
}
