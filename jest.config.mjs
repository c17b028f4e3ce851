import { readdirSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'

/** Maps each entry in the `exports` of each package to its source, so that tests need no build. */
function sourceOfImports() {
  const packages = new URL('packages/', import.meta.url)
  const mapper = {}
  for (const group of readdirSync(packages)) {
    for (const directory of readdirSync(new URL(group, packages))) {
      const { name, exports = {} } = JSON.parse(
        readFileSync(new URL(`${group}/${directory}/package.json`, packages), 'utf8')
      )
      for (const [entry, target] of Object.entries(exports)) {
        const compiled = (target.import ?? target).default
        const source = compiled?.replace('./dist/', 'src/').replace(/\.js$/, '.ts').replace('*', '$$1')
        if (source)
          mapper[`^${name}${entry.slice(1).replace('*', '(.*)')}$`] =
            `<rootDir>/packages/${group}/${directory}/${source}`
      }
    }
  }
  return mapper
}

/** Everything that needs only Node: unit tests of every package and the cluster suites. */
export default {
  testEnvironment: '<rootDir>/test/support/environment.mjs',
  setupFiles: ['<rootDir>/test/support/poison-buffers.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  testMatch: ['<rootDir>/packages/*/*/test/**/*.test.ts', '<rootDir>/test/{cluster,deploy,tidy}/**/*.test.ts'],
  moduleNameMapper: { ...sourceOfImports(), '^fast-check$': '<rootDir>/test/support/fast-check.mjs' },
  modulePathIgnorePatterns: ['<rootDir>/packages/.*/dist', '<rootDir>/.tmp', '<rootDir>/deploy'],
  transform: { '^.+\\.ts$': '<rootDir>/test/support/transform.mjs' },
  // This timeout is only meant to catch hangs. A busy machine can be ten times slower than an idle one.
  testTimeout: 60_000,
  // Modules loaded by finished test files stay in memory.
  workerIdleMemoryLimit: '1GB',
  // Many suites wait for timers and disks, so even on two cores, a second worker cuts the run time by a third.
  maxWorkers: Math.max(2, availableParallelism() - 1)
}
