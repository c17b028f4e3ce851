import { fileURLToPath } from 'node:url'

/** Returns the compiled files that applications import (`exports` in package.json), with the given suffix. */
export function libraries(ending) {
  const compiled = (path) => fileURLToPath(new URL(`../../packages/${path}${ending}`, import.meta.url))
  return { index: compiled('apps/server/dist/embed/start-broker'), testing: compiled('testing/testing/dist/index') }
}
