import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { filesOf } from './page.mjs'

const RESULTS = 'plots/scale.json'

/** Returns the stored results by experiment name, or none if the file does not exist. */
export async function readResults(folder) {
  const text = await textOf(join(folder, RESULTS))
  return text === undefined ? {} : JSON.parse(text)
}

export async function writeResults(folder, results) {
  await mkdir(join(folder, 'plots'), { recursive: true })
  await writeFile(join(folder, RESULTS), `${JSON.stringify(results, undefined, 1)}\n`)
}

/** Writes the page and plots from the stored results, and removes the plots of deleted experiments. */
export async function render(folder) {
  await mkdir(join(folder, 'plots'), { recursive: true })
  const files = filesOf(await readResults(folder))
  for (const [path, text] of files) await writeFile(join(folder, path), text)
  for (const path of await plotsIn(folder)) if (!files.has(path)) await rm(join(folder, path))
}

/** Returns the paths of generated files that are missing, unexpected or out of date. */
export async function differences(folder) {
  const files = filesOf(await readResults(folder))
  const wrong = (await plotsIn(folder)).filter((path) => !files.has(path))
  for (const [path, text] of files) if ((await textOf(join(folder, path))) !== text) wrong.push(path)
  return wrong
}

async function plotsIn(folder) {
  const names = await readdir(join(folder, 'plots')).catch(() => [])
  return names.filter((name) => name.endsWith('.svg')).map((name) => `plots/${name}`)
}

async function textOf(path) {
  try {
    return await readFile(path, 'utf8')
  } catch (error) {
    if (error.code === 'ENOENT') return undefined
    throw error
  }
}
