// `npm run NAME [-- PART] [options]`: prepares the clone, and then runs scripts/NAME/PART/main.mjs. If that file does
// not exist, it runs scripts/NAME.mjs.
import { existsSync } from 'node:fs'
import '../bin/end-with-npm.cjs'
import './setup.mjs'

const [name, part] = process.argv.slice(2)
const hasPart = existsSync(new URL(`${name}/${part}/main.mjs`, import.meta.url))
process.argv.splice(2, hasPart ? 2 : 1)
await import(hasPart ? `./${name}/${part}/main.mjs` : `./${name}.mjs`)
