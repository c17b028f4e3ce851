#!/usr/bin/env node
// The `gregor` command of the published package. In a clone it is packages/apps/server/bin/gregor.cjs.
'use strict'

require('./check-node.cjs').checkNode()
if (process.argv[2] === 'dev') require('./end-with-npm.cjs')
require('./compile-cache.cjs').keepCompiledCode()
void require('../dist/cli.cjs').main(process.argv)
