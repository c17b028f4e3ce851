import { availableParallelism } from 'node:os'

/** Everything that needs only Node: unit tests of every package and the cluster suites. */
export default {
  testEnvironment: '<rootDir>/test/support/environment.mjs',
  extensionsToTreatAsEsm: ['.ts'],
  testMatch: ['<rootDir>/packages/*/test/**/*.test.ts', '<rootDir>/test/{cluster,deploy,tidy}/**/*.test.ts'],
  moduleNameMapper: {
    '^raft-ts$': '<rootDir>/packages/raft-ts/src/index.ts',
    '^@gregor/protocol/messages/(.*)$': '<rootDir>/packages/protocol/src/messages/$1.ts',
    '^@gregor/metadata/acls$': '<rootDir>/packages/metadata/src/acls/index.ts',
    '^@gregor/server/node$': '<rootDir>/packages/server/src/node/index.ts',
    '^@gregor/simulator/world$': '<rootDir>/packages/simulator/src/world/index.ts',
    '^@gregor/(base|tier|cli|migrate|schemas|http|registry|rest|console-api)/(.*)$': '<rootDir>/packages/$1/src/$2.ts',
    '^@gregor/([a-z-]+)$': '<rootDir>/packages/$1/src/index.ts'
  },
  modulePathIgnorePatterns: ['<rootDir>/packages/.*/dist', '<rootDir>/.tmp', '<rootDir>/deploy'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2023', experimental: { keepImportAttributes: true } },
        module: { type: 'es6' },
        sourceMaps: 'inline'
      }
    ]
  },
  // Only for what hangs: a busy machine takes ten times as long as a quiet one.
  testTimeout: 60_000,
  // Modules of files that ended stay in memory.
  workerIdleMemoryLimit: '512MB',
  // Many suites wait for timers and disks: on two cores two of them at a time take two thirds of the time of one.
  maxWorkers: Math.max(2, availableParallelism() - 1)
}
