# A class in 8 parts on GitHub's runners; the last job puts them together. Submissions lie in
# submissions/, one folder a student, of a private repository that `lab export --for-grading` has made.
name: class
on:
  workflow_dispatch:
    inputs:
      assignment:
        description: The assignment, if the course has a course.yml
permissions:
  contents: read
# Each run builds on the marks that the one before has committed.
concurrency: class
env:
  # The labs on real servers whose images the runners fetch for Testcontainers.
  LABS: ""
  ASSIGNMENT: ${{ inputs.assignment }}
jobs:
  part:
    # In a public repository, everybody could fetch the marks.
    if: ${{ github.event.repository.private }}
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@v7
        with: { go-version: "1.27", cache: false }
      - run: npm ci
      - name: Fetch the images of servers
        shell: bash
        run: xargs npx lab doctor --install-script <<< "$LABS" | sudo sh
      # A shard hands on only its own results.
      - run: rm -rf grades
      - run: npx lab batch submissions --shard ${{ matrix.shard }}/8 --out grades ${ASSIGNMENT:+--assignment "$ASSIGNMENT"}
      # A student who could not be graded makes the step before fail, and costs nobody else anything.
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: "grades-${{ matrix.shard }}", path: grades }
  merge:
    needs: part
    if: ${{ !cancelled() && github.event.repository.private }}
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with: { ref: "${{ github.ref }}" }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { path: parts }
      # Says who is missing, undecided or not graded, and fails then; the grades are written first.
      - run: npx lab merge parts/* --roster submissions --out grades ${ASSIGNMENT:+--assignment "$ASSIGNMENT"}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: grades, path: grades, include-hidden-files: true }
      - name: Commit the marks, as later assignments need their late days
        if: ${{ !cancelled() }}
        run: |
          if [ -z "$ASSIGNMENT" ] || [ ! -d grades ]; then exit 0; fi
          git config user.name Faultlab && git config user.email faultlab@localhost
          git add grades
          git diff --cached --quiet || git commit --quiet --message "Grade $ASSIGNMENT"
          git pull --quiet --rebase && git push --quiet
