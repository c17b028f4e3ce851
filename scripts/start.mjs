// `npm start`: runs a three-broker cluster on this machine in the foreground. `gregor dev --help` lists the options.
import { createRequire } from 'node:module'
import { fastNode } from './fast-node.mjs'

process.env.GREGOR_NODE = fastNode()
process.argv.splice(2, 0, 'dev')
createRequire(import.meta.url)('../packages/apps/server/bin/gregor.cjs')
