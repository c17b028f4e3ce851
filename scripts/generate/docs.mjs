// Generates docs/reference/*.md from the tables in the code. With --check, it writes nothing and exits with 1 if a page
// is out of date.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { referencePages } from '../../packages/apps/server/dist/reference/pages.js'

const directory = fileURLToPath(new URL('../../docs/reference/', import.meta.url))
const check = process.argv.includes('--check')
mkdirSync(directory, { recursive: true })
let stale = 0
for (const { name, text } of await referencePages()) {
  const path = `${directory}${name}`
  if (!check) writeFileSync(path, text)
  else if (read(path) !== text) {
    console.error(`docs/reference/${name} is not what the code says: run npm run generate -- docs`)
    stale++
  }
}
process.exit(stale === 0 ? 0 : 1)

function read(path) {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
