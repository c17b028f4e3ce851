// `npm test [-- SUITE] [jest options]`: installs a test suite's dependencies and runs the suite. By default, it runs
// the unit tests.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import base from '../jest.config.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const oneByOne = { maxWorkers: 1 }

/** `npm test` runs each randomized test with a few seeds or cases. `npm test -- search` runs all of them. */
const fewSeeds = {
  CHAOS_SEEDS: '8',
  COMPACTION_SEEDS: '3',
  CRASH_CUTS: '25',
  CRASH_SEEDS: '3',
  DAMAGE_STEP: '11',
  PROPERTY_PERCENT: '10',
  QUORUM_SEEDS: '3',
  RAFT_RUNS: '60',
  SQL_QUERY_STEP: '4'
}

/** Unit tests that use top-level `await`, or that import a package that is only available as an ES module. */
const esModuleTests = [
  'packages/apps/cli/test/commands/export/**/*',
  'packages/apps/server/test/io/threads/compaction-thread',
  'packages/broker/kafka-api/test/{every-version,memory/every-api,access/matrix,authentication/{oauth-bearer,provider-keys}}',
  'packages/clients/client/test/io/client-file',
  'packages/services/connect/test/connectors/file-sink/**/*',
  'packages/services/console-api/test/records/**/*',
  'packages/shared/protocol/test/**/*',
  'packages/testing/simulator/test/responses/every-version',
  'test/tidy/moved'
].map((pattern) => `**/${pattern}.test.ts`)

/**
 * Each suite lists its overrides for jest.config.mjs. It also lists the scripts that install its non-npm dependencies.
 * `usesRegistry` marks the suites whose tests may download npm packages.
 */
const suites = {
  /** Fast tests that need only Node. */
  unit: {
    config: {
      projects: unitProjects(),
      // Jest applies the options of an inline config to every project, so the options that differ must be left unset.
      testMatch: undefined,
      extensionsToTreatAsEsm: undefined,
      testPathIgnorePatterns: ['/test/(?:cluster|deploy)/', '/log/test/power-cuts/(?!random)']
    },
    environment: fewSeeds
  },
  /** Tests clusters of real processes, and the files in deploy/. */
  cluster: { config: { testMatch: ['<rootDir>/test/{cluster,deploy}/**/*.test.ts'] } },
  /** Randomized tests and power-cut tests, at full length. */
  search: { config: { testMatch: searches() } },
  /** Tests links between two clusters of real processes. */
  links: { config: { testTimeout: 360_000 } },
  /** Tests SQL and the job runner on clusters of real processes. test/sql/support/patience.ts explains the timeout. */
  sql: { config: { testTimeout: 600_000 } },
  /** Tests the connectors against real databases, file servers and Kafka Connect. */
  connect: {
    config: { testTimeout: 600_000 },
    before: [['scripts/install/connectors.sh'], ['scripts/install/seaweedfs.sh']]
  },
  /** Kills brokers under load. */
  chaos: { config: { ...oneByOne, testTimeout: 180_000 } },
  /**
   * Injects faults into three brokers and checks that clients see consistent data. CONSISTENCY_MINUTES sets the
   * duration.
   */
  consistency: { config: oneByOne },
  /** Injects faults into the cluster from docker-compose.yml. COMPOSE_MINUTES sets the duration. */
  compose: { config: oneByOne, before: [['node', 'scripts/image.mjs']] },
  /** Runs deploy/kubernetes in a real single-node Kubernetes cluster. It needs root, Docker and micromamba. */
  kubernetes: {
    config: { ...oneByOne, testTimeout: 600_000 },
    before: [['scripts/install/kubernetes.sh'], ['node', 'scripts/image.mjs']]
  },
  /** Tests the web console in Chromium. */
  console: { config: { ...oneByOne, testTimeout: 120_000 }, before: [['scripts/install/chromium.sh']] },
  /** Tests the commands in the README and the docs. */
  docs: { config: { ...oneByOne, testTimeout: 420_000 }, usesRegistry: true },
  /**
   * Checks that the tests detect deliberately injected bugs. This suite is a simulator command with its own options.
   */
  mutants: { command: ['packages/testing/simulator/dist/io/mutant-command.js'] },
  /** Runs the examples by following their READMEs. */
  examples: { config: oneByOne },
  /** Runs real Kafka clients against real brokers. `scripts/install/interop.sh` installs the clients. */
  interop: { config: { testTimeout: 180_000 } },
  /** Installs the published packages outside the repository and runs them on several Node versions. */
  package: { config: { ...oneByOne, testTimeout: 60_000 }, usesRegistry: true },
  /** Runs a real Prometheus server that scrapes real brokers. */
  observability: { config: { ...oneByOne, testTimeout: 90_000 }, before: [['scripts/install/prometheus.sh']] },
  /**
   * Tests tiered storage against a real S3 server. Uses fault injection and the Kafka clients from
   * `scripts/install/interop.sh`.
   */
  tier: { config: { testTimeout: 180_000 }, before: [['scripts/install/seaweedfs.sh']] },
  /** Runs the runbooks and the procedures in docs/operate, using Kafka's tools and a real S3 server. */
  procedures: { config: { testTimeout: 600_000 }, before: [['scripts/install/seaweedfs.sh']] },
  /** Tests every combination of partition state and event, on clusters that were migrated from real Kafka. */
  crossed: { config: { ...oneByOne, testTimeout: 600_000 }, before: [['scripts/install/seaweedfs.sh']] },
  /** Compares Gregor's message schemas with Kafka's, which are in the directory given by GREGOR_KAFKA_MESSAGES. */
  schemas: { config: { testMatch: ['<rootDir>/packages/shared/protocol/test/reference/**/*.reference.ts'] } }
}

const given = process.argv.slice(2)
const [name, options] = Object.hasOwn(suites, given[0]) ? [given[0], given.slice(1)] : ['unit', given]
const suite = suites[name]

run('node', 'scripts/setup.mjs')
for (const command of suite.before ?? []) run(...command)
const config = { ...base, testMatch: [`<rootDir>/test/${name}/**/*.test.ts`], ...suite.config, rootDir: root }
const jest = [
  '--experimental-vm-modules',
  // Loading the modules of each test file allocates a lot of memory, and the workers already use all cores.
  '--max-semi-space-size=64',
  '--initial-old-space-size=600',
  '--single-threaded-gc',
  // While a test waits, V8 would shrink the heap with several full collections, and then grow it again.
  '--no-memory-reducer',
  // V8's compilation cache never gets a hit across test files, but it still keeps their modules in memory.
  '--no-compilation-cache',
  // Node 20 has only one optimizing compiler, which is slow, and most test files end before its work pays off. Later
  // versions do not have this flag.
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=500000'] : []),
  '--disable-warning=ExperimentalWarning',
  'node_modules/jest/bin/jest.js',
  '--config',
  JSON.stringify(config)
]
// Each Node 20 process reads the machine's extra CA certificates at startup, which can double its startup time.
if (!suite.usesRegistry) delete process.env.NODE_EXTRA_CA_CERTS
run('node', ...(suite.command ?? jest), ...options)

/** Runs a command. If the command fails, exits with the command's exit code. */
function run(command, ...args) {
  const env = { ...suite.environment, ...process.env }
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', env })
  if (error !== undefined) console.error(`${command}: ${error.message}`)
  if (status !== 0) process.exit(status ?? 1)
}

/**
 * Jest loads every module again for each test file. This is more than twice as fast for CommonJS modules, whose compiled
 * code can be shared (test/support/jest/compiled-modules.mjs). Unit tests are therefore compiled to CommonJS if possible.
 */
function unitProjects() {
  return [
    { rootDir: root, testMatch: [...base.testMatch, ...esModuleTests.map((pattern) => `!${pattern}`)] },
    { rootDir: root, testMatch: esModuleTests, extensionsToTreatAsEsm: base.extensionsToTreatAsEsm }
  ]
}

/** Returns the packages' test files that use random inputs or that simulate a power failure at every step. */
function searches() {
  const drawn = new RegExp(`'fast-check'|\\b(?:${Object.keys(fewSeeds).join('|')})\\b`)
  return readdirSync(join(root, 'packages'), { recursive: true, encoding: 'utf8' })
    .filter((path) => /^[^/]+\/[^/]+\/test\/.*\.test\.ts$/.test(path))
    .filter((path) => path.includes('/power-cuts/') || drawn.test(readFileSync(join(root, 'packages', path), 'utf8')))
    .map((path) => `<rootDir>/packages/${path}`)
}
