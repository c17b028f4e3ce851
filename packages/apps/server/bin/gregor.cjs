#!/usr/bin/env node
// The `gregor` command in a clone of the repository. It runs the bundle that `npm run build` creates for the published
// package, because the bundle loads three times as fast as the roughly 480 separate files. It falls back to those files
// if the bundle is missing or outdated, or if GREGOR_BUNDLE=off.
'use strict'

require('../../../../bin/check-node.cjs').checkNode()

const { isBundleFresh } = require('./fresh-bundle.cjs')

if (process.env.GREGOR_BUNDLE !== 'off' && isBundleFresh()) require('../../../../bin/gregor.cjs')
else {
  if (process.argv[2] === 'dev') require('../../../../bin/end-with-npm.cjs')
  require('../../../../bin/compile-cache.cjs').keepCompiledCode()
  // If the code is not bundled, loading it starts the thread pool before the broker can size the pool for its log
  // directories (thread-pool.ts).
  process.env.UV_THREADPOOL_SIZE ??= '32'
  void import('../dist/cli.js').then(({ main }) => main(process.argv))
}
