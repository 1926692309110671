/**
 * One requirement of an interface. `run` throws when the subject does not meet it. Needs no test framework.
 * With vitest: `for (const { name, run } of cases) test(name, () => run(subject))`.
 */
export interface AcceptanceCase<Subject> {
  readonly name: string;
  run(subject: Subject): Promise<void>;
}

/** A case of an acceptance suite that failed, with what it threw. */
export interface FailingCase {
  readonly name: string;
  readonly error: unknown;
}

/** Runs each case on a new subject and returns the cases that failed. For use without a test framework. */
export async function failingCases<Subject>(
  cases: readonly AcceptanceCase<Subject>[],
  newSubject: () => Subject | Promise<Subject>,
): Promise<FailingCase[]> {
  const failing: FailingCase[] = [];
  for (const acceptanceCase of cases) {
    try {
      await acceptanceCase.run(await newSubject());
    } catch (error) {
      failing.push({ name: acceptanceCase.name, error });
    }
  }
  return failing;
}
