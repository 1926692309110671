name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all-tests:
    timeout-minutes: 360 # A hosted runner allows no more.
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
      - name: Install micromamba, with which the long tests get Redis and SeaweedFS
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/install-programs
      - run: npx -y pnpm@12.31.0 install --frozen-lockfile
      - run: npx -y pnpm@12.31.0 test:all
