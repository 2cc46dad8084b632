# Runs the same script as every other machine that tests this project, and the long tests each night.
name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  test:
    name: ${{ github.event_name == 'schedule' && matrix.stages || 'test' }}
    strategy:
      fail-fast: false
      matrix: # the long tier needs the whole time limit of a job
        stages: ${{ fromJSON(github.event_name == 'schedule' && '["long", "newer-jdk matrix mutations adoption"]' || '["default"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    container:
      image: debian:12
      options: --privileged --init -v /dev:/dev # network namespaces and loop devices
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends git ca-certificates bzip2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
      - if: github.event_name != 'schedule'
        run: .ci/run
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
      - if: github.event_name == 'schedule'
        run: CI_LIMIT_SECONDS=21000 .ci/run ${{ matrix.stages }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ strategy.job-index }}
          path: "**/target/*-reports"
  kubernetes:
    if: github.event_name == 'schedule'
    runs-on: [self-hosted, cgroup-v1] # Debian 12, as root. Hosted runners have only cgroup v2
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run kubernetes
