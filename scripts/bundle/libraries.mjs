import { fileURLToPath } from 'node:url'

/** What applications import (`exports` in package.json), as compiled files with the given ending. */
export function libraries(ending) {
  const compiled = (path) => fileURLToPath(new URL(`../../packages/${path}${ending}`, import.meta.url))
  return { index: compiled('apps/server/dist/embed/start-broker'), testing: compiled('testing/testing/dist/index') }
}
