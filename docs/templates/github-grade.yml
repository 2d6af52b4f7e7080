# Grades the submissions in work/ on every push, and fails only for work that is due. What counts for
# marks is graded by the course in a repository of its own: this file is the students'.
name: grade
on: [push]
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: rm -f summary.md junit.xml report.json # of this checkout: lab replaces only its own reports
      - if: hashFiles('work/**/*.go') != ''
        uses: actions/setup-go@v7
        with: { go-version: "1.27", cache: false }
      - run: npm ci
      - name: Install Testcontainers, if it is missing and work/ has a lab on servers
        shell: bash
        run: |
          count=$(npx lab list --json | jq 'map(select(.started and .on != "simulation" and .on != "specification")) | length')
          if [ "$count" != 0 ] && [ ! -d node_modules/testcontainers ]; then
            npm install --no-save testcontainers@12 @testcontainers/postgresql@12
          fi
      - name: Fetch the images of those servers
        shell: bash
        run: npx lab doctor --install-script | sudo sh
      - run: npx lab grade . --only-due --report github=summary.md --report junit --report json
      - if: always()
        run: test -f summary.md && cat summary.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results
          path: |
            report.json
            junit.xml
