import { availableParallelism } from 'node:os'

/** Everything that needs only Node: unit tests of every package and the cluster suites. */
export default {
  testEnvironment: '<rootDir>/test/support/jest/environment.mjs',
  // By default, Jest walks the properties of all globals and built-in modules for each test file, only to print
  // deprecation warnings.
  testEnvironmentOptions: { globalsCleanup: 'off' },
  setupFiles: ['<rootDir>/test/support/jest/poison-buffers.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  testMatch: ['<rootDir>/packages/*/*/test/**/*.test.ts', '<rootDir>/test/{cluster,deploy,tidy}/**/*.test.ts'],
  resolver: '<rootDir>/test/support/jest/resolver.cjs',
  modulePathIgnorePatterns: ['<rootDir>/packages/.*/dist', '<rootDir>/.tmp', '<rootDir>/deploy'],
  transform: { '^.+\\.ts$': '<rootDir>/test/support/jest/transform.mjs' },
  // This timeout is only meant to catch hangs. A busy machine can be ten times slower than an idle one.
  testTimeout: 60_000,
  // Modules loaded by finished test files stay in memory.
  workerIdleMemoryLimit: '1GB',
  // Many suites wait for timers and disks, so even on two cores, a second worker cuts the run time by a third.
  maxWorkers: Math.max(2, availableParallelism() - 1)
}
