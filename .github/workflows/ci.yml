# Runs each stage of .ci/run as a job: the landing stages for a change, and the long stages every night.
# The stage explore tries fresh seeds. It runs only at night, where a failure opens an issue and holds nothing up.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch: # runs the long stages, as before a release

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        env:
          LONG: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'long' || '' }}
          NIGHT: ${{ github.event_name == 'schedule' && 'night' || '' }}
        run: echo "stages=$(jq -cR 'split(" ")' <<<"$(.ci/run list ${LONG:+long})${NIGHT:+ explore}")" >>"$GITHUB_OUTPUT"

  stage:
    needs: list
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size=1g # tests make network namespaces, mount loop devices, and boot containers
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # earlier releases are built from the history
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: matrix.stage == 'integrations' # conda-forge can lag behind Maven's releases
        run: |
          curl -fsS https://archive.apache.org/dist/maven/maven-3/3.10.3/binaries/apache-maven-3.10.3-bin.tar.gz | tar -xz -C /opt
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/causeway
            /go/pkg/mod
          key: ${{ matrix.stage }}-${{ hashFiles('go.sum') }}
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}

  # Nobody watches a run at night, so a failure opens an issue, or adds to the one that is open.
  report:
    needs: stage
    if: failure() && github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    permissions:
      actions: read
      issues: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TITLE: A long stage of CI failed
    steps:
      - run: |
          stages=$(gh run view "$GITHUB_RUN_ID" --json jobs --jq '[.jobs[] | select(.conclusion == "failure").name] | join(", ")')
          body="Failed at $GITHUB_SHA: $stages. See $GITHUB_SERVER_URL/$GH_REPO/actions/runs/$GITHUB_RUN_ID"
          issue=$(gh issue list --search "\"$TITLE\" in:title" --json number --jq '.[0].number // empty')
          if [ -n "$issue" ]; then
            gh issue comment "$issue" --body "$body"
          else
            gh issue create --title "$TITLE" --body "$body"
          fi
