#!/usr/bin/env node
// The `gregor` command of a clone. It runs that of the published package, whose code `npm run build` merges into a few
// files: they load in a third of the time of some 480 files. It loads the files of the packages themselves when the
// merged ones are older than they are or are not there, or with GREGOR_BUNDLE=off.
'use strict'

require('../../../../bin/check-node.cjs').checkNode()

const { isBundleFresh } = require('./fresh-bundle.cjs')

if (process.env.GREGOR_BUNDLE !== 'off' && isBundleFresh()) require('../../../../bin/gregor.cjs')
else {
  require('../../../../bin/compile-cache.cjs').keepCompiledCode()
  // Loading the files uses the pool of threads already, which a broker sizes for its log dirs else (thread-pool.ts).
  process.env.UV_THREADPOOL_SIZE ??= '32'
  void import('../dist/cli.js').then(({ main }) => main(process.argv))
}
