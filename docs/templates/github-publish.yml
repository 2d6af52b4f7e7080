# Puts the site of `lab publish` on GitHub Pages, where everybody can read it. In the repository's settings, under
# Pages, choose "GitHub Actions". Then start it under Actions. To publish with each push, add `push` to this list.
name: publish
on: [workflow_dispatch]
permissions:
  contents: read
  pages: write
  id-token: write
concurrency: pages
jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Add --answers to show your answers to the closing questions. To grade labs on servers too,
      # copy the two steps for them from grade.yml.
      - run: npx --no-install lab publish "$RUNNER_TEMP/site"
      - uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/site
      - id: deployment
        uses: actions/deploy-pages@v5
