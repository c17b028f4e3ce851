import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { filesOf } from './page.mjs'

const RESULTS = 'plots/scale.json'

/** Returns the stored results, keyed by experiment name. The result is empty if the file does not exist. */
export async function readResults(directory) {
  const text = await textOf(join(directory, RESULTS))
  return text === undefined ? {} : JSON.parse(text)
}

export async function writeResults(directory, results) {
  await mkdir(join(directory, 'plots'), { recursive: true })
  await writeFile(join(directory, RESULTS), `${JSON.stringify(results, undefined, 1)}\n`)
}

/** Generates the page and plots from the stored results. Removes the plots of experiments that no longer exist. */
export async function render(directory) {
  await mkdir(join(directory, 'plots'), { recursive: true })
  const files = filesOf(await readResults(directory))
  for (const [path, text] of files) await writeFile(join(directory, path), text)
  for (const path of await plotsIn(directory)) if (!files.has(path)) await rm(join(directory, path))
}

/** Returns the paths of generated files that are missing, unexpected or out of date. */
export async function differences(directory) {
  const files = filesOf(await readResults(directory))
  const wrong = (await plotsIn(directory)).filter((path) => !files.has(path))
  for (const [path, text] of files) if ((await textOf(join(directory, path))) !== text) wrong.push(path)
  return wrong
}

async function plotsIn(directory) {
  const names = await readdir(join(directory, 'plots')).catch(() => [])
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
