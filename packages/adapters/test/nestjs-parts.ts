/** Node.js does not run the syntax of decorators, so these helpers call them as the compiler's output does. */
import { Inject, Module } from "@nestjs/common";
import { OnWorkerEvent, Processor, WorkerHost } from "../src/nestjs/index.ts";

/** Returns a class whose instances have the providers of `inject` in `injected`. */
export function classOf(inject = [], Base = Object, methods = {}) {
  class TestProvider extends Base {
    constructor(...injected) {
      super();
      this.injected = injected;
    }
  }
  Object.assign(TestProvider.prototype, methods);
  inject.forEach((token, position) => Inject(token)(TestProvider, undefined, position));
  return TestProvider;
}

export function moduleOf(metadata) {
  class TestModule {}
  Module(metadata)(TestModule);
  return TestModule;
}

/** Returns a processor class whose instances have the providers of `inject` in `injected`. */
export function processorOf(queue, process, { options, events = {}, inject = [] } = {}) {
  class TestProcessor extends WorkerHost {
    constructor(...injected) {
      super();
      this.injected = injected;
    }
  }
  Object.assign(TestProcessor.prototype, { process, ...events });
  for (const event of Object.keys(events)) OnWorkerEvent(event)(TestProcessor.prototype, event);
  inject.forEach((token, position) => Inject(token)(TestProcessor, undefined, position));
  Processor(queue, options)(TestProcessor);
  return TestProcessor;
}
