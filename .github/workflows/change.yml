name: change

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [test, rest]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The tests use Debian's packages, and make hosts from namespaces.
    container:
      image: node:26-bookworm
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
      - run: .ci/run ${{ matrix.part }}
        # Less than the job has, so that the logs are still saved.
        timeout-minutes: 50
      - if: failure() || cancelled()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: logs-${{ matrix.part }}
          path: .cache/failed
          include-hidden-files: true
