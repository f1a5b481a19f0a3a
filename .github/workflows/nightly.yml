name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 330 # 220 for the tests; the rest for downloads and the build of the previous release
    container: # the tests use Debian's packages, and create network namespaces and mounts
      image: debian:bookworm
      options: --privileged --init --shm-size=4g
    steps:
      - run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the previous release
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: tests/install-packages all
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: tests/install-databases
      - run: tests/run all
      - uses: actions/upload-artifact@v5
        if: always()
        with:
          name: results
          path: |
            tests/target/all
            */target/faults
            faults/target/upgrade
