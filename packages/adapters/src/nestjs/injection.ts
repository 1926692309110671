import { wrongCall } from "@aspenjs/kv/internal";
import { Inject } from "@nestjs/common";
import { REQUEST } from "@nestjs/core";

/** The token of the client. A test overrides it with the result of `openMemory`. */
export const ASPEN_CLIENT = "AspenClient";

/** The token under which request-scoped providers get the `JobRef` of their job. It is Nest's `REQUEST`. */
export const JOB_REF: string = REQUEST;

/** The job for which Nest has created a request-scoped provider. */
export interface JobRef<Job = unknown> {
  readonly id: string;
  readonly job: Job;
}

/** Returns the token of a registered queue. @throws AspenError `invalid_request` */
export function getQueueToken(name: string): string {
  assertQueueName(name, '@InjectQueue("mails")');
  return `AspenQueue_${name}`;
}

/** Injects the client, in any module. */
export function InjectAspen(): PropertyDecorator & ParameterDecorator {
  return Inject(ASPEN_CLIENT);
}

/** Injects a queue, in a module that imports its registration. */
export function InjectQueue(name: string): PropertyDecorator & ParameterDecorator {
  return Inject(getQueueToken(name));
}

export function assertQueueName(name: unknown, example: string): void {
  if (typeof name === "string" && name !== "") return;
  const hint = name === undefined ? "; a constant is undefined if its file is part of a circular import" : "";
  throw wrongCall(`the name of the queue must be a string that is not empty${hint}`, example);
}
