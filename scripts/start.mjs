// `npm start`: a cluster of three brokers on this machine, in the foreground. `gregor dev --help` lists the settings.
import { createRequire } from 'node:module'
import { fastNode } from './fast-node.mjs'

process.env.GREGOR_NODE = fastNode()
process.argv.splice(2, 0, 'dev')
createRequire(import.meta.url)('../packages/apps/server/bin/gregor.cjs')
