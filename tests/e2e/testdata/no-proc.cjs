// Preloaded, this hides /proc from the process, as if it ran on macOS.
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

const { readFileSync } = fs;
fs.readFileSync = (file, options) => {
  if (!String(file).startsWith('/proc/')) return readFileSync(file, options);
  throw Object.assign(new Error(`ENOENT: ${file}`), { code: 'ENOENT' });
};
syncBuiltinESMExports();
