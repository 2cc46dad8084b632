# Runs the same script as every other machine that tests this project, with one job for the gate, and at night one for each other stage.
name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: |
          stages=gate
          [ "$GITHUB_EVENT_NAME" != schedule ] || stages=$(.ci/run --list all nightly | sed 's/ kubernetes//')
          echo "stages=[\"${stages// /\",\"}\"]" >> "$GITHUB_OUTPUT"
  stage:
    name: ${{ matrix.stage }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.plan.outputs.stages) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    container:
      image: debian:12
      options: --privileged --init -v /dev:/dev # network namespaces and loop devices
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends git ca-certificates bzip2 zstd
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # earlier releases are built from their commits
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository # Java ignores the HOME that the runner sets
          key: maven-${{ matrix.stage }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: |
            maven-${{ matrix.stage }}-
            maven-
      - run: .ci/run -Dhandover.test.scale=1 ${{ matrix.stage }}
        env:
          CI_LIMIT_SECONDS: ${{ github.event_name == 'schedule' && 21000 || 4200 }}
      - name: Keep this build's artifacts out of the cache
        run: rm -rf /root/.m2/repository/dev/handover
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.stage }}
          path: "**/target/*-reports"
  # Hosted runners have only cgroup v2. Set the repository variable KUBERNETES_RUNNER to the label of your own runner,
  # with Debian 12, root and cgroup v1. Without it, the job is skipped.
  kubernetes:
    if: github.event_name == 'schedule' && vars.KUBERNETES_RUNNER != ''
    runs-on: ${{ vars.KUBERNETES_RUNNER }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run kubernetes
