import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateFiles } from '../files.ts'

/**
 * Generates src/messages from src/schema. With --check, it only compares the files and exits with 1 if they are out of
 * date. Run it from the package directory, which is where npm runs scripts.
 */
const directory = join(process.cwd(), 'src', 'messages')

const files = generateFiles()
await mkdir(directory, { recursive: true })
const present = await readdir(directory)
const stale = present.filter((name) => !files.has(name))

if (process.argv.includes('--check')) await check()
else await write()

async function write(): Promise<void> {
  for (const name of stale) await rm(join(directory, name))
  for (const [name, text] of files) await writeFile(join(directory, name), text)
  console.log(`${files.size} files written to ${directory}`)
}

async function check(): Promise<void> {
  const wrong = [...stale]
  for (const [name, text] of files) {
    if (!present.includes(name) || (await readFile(join(directory, name), 'utf8')) !== text) wrong.push(name)
  }
  if (wrong.length === 0) return
  console.error(`src/messages is out of date with src/schema; run npm run generate: ${wrong.sort().join(', ')}`)
  process.exitCode = 1
}
