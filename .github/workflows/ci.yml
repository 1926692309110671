name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    timeout-minutes: 120
    runs-on: ubuntu-24.04
    # The tests need Debian's browsers, and root with the right to make network namespaces and loop devices.
    # The init process reaps the children of the processes that tests kill.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size 2g --sysctl net.ipv6.conf.all.disable_ipv6=0
      volumes:
        - /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases from the history.
          persist-credentials: false
      - name: Give the clone to root, because git refuses that of another user
        run: chown -R root:root . "$HOME"
      - run: .ci/run

  readme:
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npx -y pnpm@12.31.0 hello
      - run: npx -y pnpm@12.31.0 test
