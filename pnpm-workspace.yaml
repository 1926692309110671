packages:
  - packages/*
  - apps/*
  - tools
  - tools/bench
  - tools/docs/*
  - tools/suites/*
  - tools/support/*
  - examples/express
  - examples/from-redis
  - examples/notes
catalog:
  fast-check: 5.0.1
  hash-wasm: 4.13.0
# Keyv's suite runs in the Vitest of this repository, and does not import the other two.
overrides:
  "@keyv/test-suite>@vitest/coverage-v8": "-"
  "@keyv/test-suite>sqlite3": "-"
  "@keyv/test-suite>vitest": "-"
verifyDepsBeforeRun: install
pmOnFail: ignore
allowBuilds:
  esbuild: false
  lmdb: false
  msgpackr-extract: false
# The root's own devDependencies are only what npm needs to build Aspen from git. The other tools are in tools/package.json,
# and are linked into the root's node_modules for its scripts and for the tests of all packages.
publicHoistPattern:
  - "@aspenjs/canary"
  - "@aspenjs/fuzz"
  - "@aspenjs/helpers"
  - "@aspenjs/iroh"
  - "@aspenjs/s3"
  - "@aspenjs/seeds"
  - "@aspenjs/test-world"
  - "@changesets/cli"
  - "@types/react"
  - "cborg"
  - "dependency-cruiser"
  - "fast-check"
  - "knip"
  - "oxfmt"
  - "oxlint"
  - "oxlint-tsgolint"
  - "publint"
  - "sherif"
  - "turbo"
  - "typedoc"
  - "typedoc-plugin-missing-exports"
  - "vitest"
