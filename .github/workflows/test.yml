name: Test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
    - uses: actions/checkout@v5
      with:
        # The upgrade begins with the build of an earlier commit.
        fetch-depth: 0
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: 25, cache: maven}
    - run: make test
    - run: make compatibility
