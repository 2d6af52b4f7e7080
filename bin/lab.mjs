#!/usr/bin/env node
// This file uses only syntax that old versions of Node can parse, so that they print a version
// error and not a syntax error. Everything else is in run.mjs. The versions are those of `engines`
// in package.json.
const [major, minor] = process.versions.node.split('.').map(Number);
const isNodeSupported = major > 22 || (major === 22 && minor >= 8) || (major === 20 && minor >= 19);

if (isNodeSupported) {
  import('./run.mjs');
} else {
  process.stderr.write(
    `lab: needs Node 22.8 or newer, or 20.19 and later versions of 20; this is ${process.versions.node}\n`,
  );
  process.exitCode = 3;
}
