# Publishes the manual of the chosen branch or tag to the branch gh-pages, from which GitHub Pages can serve it.
name: manual
on: workflow_dispatch
permissions:
  contents: write
concurrency: manual
jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: docs/site/build "$RUNNER_TEMP/site"
      - name: Replace the branch
        run: |
          touch "$RUNNER_TEMP/site/.nojekyll"
          git switch -q --orphan gh-pages
          git --work-tree "$RUNNER_TEMP/site" add -A
          git -c user.name=manual -c user.email=manual@holdfast.invalid commit -q -m "The manual of $GITHUB_SHA"
          git push --force origin gh-pages
