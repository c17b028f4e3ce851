import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { CodeFile } from '../mutants/plant.ts'

export const root = fileURLToPath(new URL('../../../../../', import.meta.url))

/** Returns the compiled files of every package except this one. Skips stale files whose source was deleted. */
export function compiledCode(): CodeFile[] {
  return readdirSync(join(root, 'packages'), { recursive: true, encoding: 'utf8' })
    .filter((path) => /^[^/]+\/(?!simulator\/)[^/]+\/src\/.*\.ts$/.test(path))
    .map((path) => join('packages', path.replace('/src/', '/dist/').replace(/ts$/, 'js')))
    .filter((path) => existsSync(join(root, path)))
    .map((path) => ({ path, code: readFileSync(join(root, path), 'utf8') }))
}
