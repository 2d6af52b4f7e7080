name: ci
on: [push, pull_request]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run

  # The tests build the Dockerfile on a stand-in, as they have no registry. This has the real base,
  # and the servers of all labs.
  image:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: npm ci
      - run: npx lab export "$RUNNER_TEMP/grader" --for-grading --keep-reference payments
      - run: docker build -t faultlab "$RUNNER_TEMP/grader"
      - run: docker run --rm --network none faultlab grade solutions/payments --lab payments

  # What a student's workflow relies on: Docker and the official images, with Ubuntu's rules as they are.
  containers:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: npm ci
      - run: npx lab grade solutions/postgres-lag --lab postgres-lag --seeds 1

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: npm ci
      - run: npx lab demo
      - run: npx lab grade solutions/kv-server --lab kv-server --seeds 2
      # An export is installed and used, too.
      - run: npx vitest run tests/e2e/portability.test.ts tests/e2e/export.test.ts
      - name: A lab on real servers
        if: runner.os == 'macOS'
        run: |
          brew install postgresql@17
          npx lab doctor --isolation home postgres-lag
          npx lab grade solutions/postgres-lag --lab postgres-lag --seeds 1 --isolation home
