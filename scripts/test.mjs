// `npm test [-- SUITE] [options of jest]`: makes ready what a suite of tests needs, and runs it. Without the name of a suite it
// is the one of unit tests.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import base from '../jest.config.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const oneByOne = { maxWorkers: 1 }

/**
 * `npm test` has a few seeds of each random search, `npm test -- search` all of them. Of those of fast-check a tenth is left by
 * test/support/short-searches.mjs.
 */
const fewSeeds = {
  CHAOS_SEEDS: '8',
  COMPACTION_SEEDS: '3',
  CRASH_CUTS: '25',
  CRASH_SEEDS: '3',
  DAMAGE_STEP: '11',
  QUORUM_SEEDS: '3',
  RAFT_RUNS: '60'
}

/** Each with what it changes in jest.config.mjs, and scripts that install what it needs beyond the packages of npm. */
const suites = {
  /** What needs only Node, and seconds. */
  unit: {
    config: {
      testMatch: base.testMatch,
      testPathIgnorePatterns: ['/test/(?:cluster|deploy)/', '/log/test/power-cuts/(?!random)'],
      moduleNameMapper: { ...base.moduleNameMapper, '^fast-check$': '<rootDir>/test/support/short-searches.mjs' }
    },
    environment: fewSeeds
  },
  /** Clusters of real processes, and what is deployed. */
  cluster: { config: { testMatch: ['<rootDir>/test/{cluster,deploy}/**/*.test.ts'] } },
  /** Random searches and power cuts, at full length. */
  search: { config: { testMatch: searches() } },
  /** Brokers killed under load. */
  chaos: { config: { ...oneByOne, testTimeout: 180_000 } },
  /** What clients see of three broker processes under faults; CONSISTENCY_MINUTES says for how long. */
  consistency: { config: oneByOne },
  /** The cluster of docker-compose.yml in containers; COMPOSE_MINUTES says for how long they suffer. */
  compose: { config: oneByOne, before: [['node', 'scripts/image.mjs']] },
  /** deploy/kubernetes in a real single-node Kubernetes cluster. It needs root, Docker and micromamba. */
  kubernetes: {
    config: { ...oneByOne, testTimeout: 600_000 },
    before: [['scripts/install-kubernetes.sh'], ['node', 'scripts/image.mjs']]
  },
  /** The web console in Chromium. */
  console: { config: { ...oneByOne, testTimeout: 120_000 }, before: [['scripts/install-chromium.sh']] },
  /** The commands of README and docs, as a reader runs them. */
  docs: { config: { ...oneByOne, testTimeout: 420_000 } },
  /** Whether planted bugs are found: a command of the simulator, and its options. */
  mutants: { command: ['packages/testing/simulator/dist/io/mutant-command.js'] },
  /** The examples, as their READMEs say. */
  examples: { config: oneByOne },
  /** Real Kafka clients against real brokers; each file says what it needs. `scripts/install-interop.sh` installs it. */
  interop: { config: { testTimeout: 180_000 } },
  /** The published packages, installed outside of the repository and used on several versions of Node. */
  package: { config: { ...oneByOne, testTimeout: 60_000 } },
  /** A real Prometheus that watches real brokers. */
  observability: { config: { ...oneByOne, testTimeout: 90_000 }, before: [['scripts/install-prometheus.sh']] },
  /** Tiered storage with a real S3 server: Kafka's clients, which `scripts/install-interop.sh` installs, and chaos. */
  tier: { config: { testTimeout: 180_000 }, before: [['scripts/install-seaweedfs.sh']] },
  /** The procedures of docs/operate and the runbooks, with Kafka's tools and a real S3 server. */
  procedures: { config: { testTimeout: 600_000 }, before: [['scripts/install-seaweedfs.sh']] },
  /** Each state of a partition against each event that can happen to it, in clusters that come from a real Kafka. */
  crossed: { config: { ...oneByOne, testTimeout: 600_000 }, before: [['scripts/install-seaweedfs.sh']] },
  /** Our schemas against Kafka's, which are in the folder that GREGOR_KAFKA_MESSAGES names. */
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
  '--disable-warning=ExperimentalWarning',
  'node_modules/jest/bin/jest.js',
  '--config',
  JSON.stringify(config)
]
run('node', ...(suite.command ?? jest), ...options)

/** Ends with the command's code when it fails. */
function run(command, ...args) {
  const env = { ...suite.environment, ...process.env }
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', env })
  if (error !== undefined) console.error(`${command}: ${error.message}`)
  if (status !== 0) process.exit(status ?? 1)
}

/** The test files of packages that draw what they try, or try every place for a power cut. */
function searches() {
  const drawn = new RegExp(`'fast-check'|\\b(?:${Object.keys(fewSeeds).join('|')})\\b`)
  return readdirSync(join(root, 'packages'), { recursive: true, encoding: 'utf8' })
    .filter((path) => /^[^/]+\/[^/]+\/test\/.*\.test\.ts$/.test(path))
    .filter((path) => path.includes('/power-cuts/') || drawn.test(readFileSync(join(root, 'packages', path), 'utf8')))
    .map((path) => `<rootDir>/packages/${path}`)
}
