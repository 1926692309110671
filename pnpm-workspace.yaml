packages:
  - packages/*
  - apps/*
  - tools/bench
  - tools/docs/*
  - tools/suites/*
  - tools/support/*
  - examples/express
  - examples/from-redis
  - examples/notes
catalog:
  fast-check: 4.10.2
  hash-wasm: 4.13.0
# Keyv's suite runs in the Vitest of this repository, and does not import the other two.
overrides:
  "@keyv/test-suite>@vitest/coverage-v8": "-"
  "@keyv/test-suite>sqlite3": "-"
  "@keyv/test-suite>vitest": "-"
nodeVersion: 24.21.0
verifyDepsBeforeRun: install
pmOnFail: ignore
allowBuilds:
  esbuild: false
  lmdb: false
  msgpackr-extract: false
