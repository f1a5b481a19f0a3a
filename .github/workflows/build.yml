name: build

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  gate:
    strategy:
      matrix:
        part: [checks, first-steps, tests, upgrade]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the previous release
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run ${{ matrix.part }}

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B -ntp verify -Pcoverage -Dtest.jvm.tuning= # with the default JIT compilers and GC
      - uses: actions/upload-artifact@v5
        with:
          name: coverage
          path: tests/coverage/target/site/jacoco-aggregate

  smoke:
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: macos-latest
            launcher: concord
          - os: windows-latest
            launcher: concord.cmd
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B -ntp install -Dmaven.test.skip=true
      - run: mvn -B -ntp -f examples/hello compile exec:java
      - run: server/target/concord/bin/${{ matrix.launcher }} --version
