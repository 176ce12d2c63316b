name: night

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04]
        command:
          - .ci/release --part 1/4
          - .ci/release --part 2/4
          - .ci/release --part 3/4
          - .ci/release --part 4/4
          - npm run test:search
        include:
          - runner: ubuntu-24.04-arm
            command: .ci/run
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 300
    # The tests use Debian's packages, and make hosts from namespaces.
    container:
      image: node:20-bookworm
      options: --privileged --init
    env:
      QUORATE_REFERENCE: .cache/reference
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      # git refuses the checkout of another user.
      - run: chown -R root .
      - run: npm run fetch:reference
      - run: ${{ matrix.command }}
        # Less than the job has, so that the logs are still saved.
        timeout-minutes: 285
      - if: failure() || cancelled()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            .cache/failed
            .cache/release
            .cache/search
          include-hidden-files: true
