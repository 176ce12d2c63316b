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
          - .ci/release
          # The steps that have begun by then need time to end.
          - .ci/release --turns --minutes 210
          - npm run test:search
        include:
          - runner: ubuntu-24.04-arm
            command: .ci/run
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 300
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
      - run: ${{ matrix.command }}
        # Less than the job has, so that the results and logs are still saved.
        timeout-minutes: 285
      - if: always() && contains(matrix.command, '--turns')
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: results
          path: test/results.md
      - if: failure() || cancelled()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            .cache/failed
            .cache/release
            .cache/search
          include-hidden-files: true

  # The next night goes on from these rows. This job alone may write, and it runs no code of the tests.
  results:
    needs: test
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      actions: read
      contents: write
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - run: |
          gh run download "$GITHUB_RUN_ID" --name results --dir "$RUNNER_TEMP/results"
          cp "$RUNNER_TEMP/results/results.md" test/results.md
          git diff --quiet && exit
          git config user.name "github-actions[bot]"
          git config user.email "github-actions[bot]@users.noreply.github.com"
          git commit --message "Record the night's results" test/results.md
          git pull --rebase
          git push
        env:
          GH_TOKEN: ${{ github.token }}
