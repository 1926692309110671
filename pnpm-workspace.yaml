packages:
  - packages/*
  - apps/*
  - tools/*
  - examples/notes
catalog:
  fast-check: 4.10.2
  hash-wasm: 4.13.0
nodeVersion: 24.21.0
verifyDepsBeforeRun: install
pmOnFail: ignore
allowBuilds:
  esbuild: false
  lmdb: false
  msgpackr-extract: false
