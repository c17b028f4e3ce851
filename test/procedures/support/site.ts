import { cp, readdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect } from '@jest/globals'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { LocalBrokerLayout } from '@gregor/server'
import {
  killBroker,
  startTestCluster,
  type TestCluster,
  type TestClusterOptions
} from '../../support/brokers/cluster.ts'
import { down, HealthWatch } from '../../support/brokers/health-watch.ts'
import { runKafkaTool } from '../../support/java/kafka-tools.ts'
import { run, runOk, type RunResult } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { Client, retry, TIMEOUT_MS } from './client.ts'

export type Settings = Record<string, string>

export const gregorCommand = join(repository, 'bin/gregor.cjs')

const toolClasses = {
  'kafka-configs': 'kafka.admin.ConfigCommand',
  'kafka-features': 'org.apache.kafka.tools.FeatureCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-transactions': 'org.apache.kafka.tools.TransactionsCommand'
}

export interface SiteOptions extends Pick<TestClusterOptions, 'commandOf' | 'prepare' | 'cleanUp'> {
  readonly settings?: (broker: LocalBrokerLayout) => Settings
}

/** A cluster with three voters and a spare host for broker 4. Its methods do what an operator would do. */
export class Site {
  readonly cluster: TestCluster
  readonly client: Client
  readonly health: HealthWatch
  readonly #edits: Map<number, Settings>

  private constructor(cluster: TestCluster, edits: Map<number, Settings>, hasConsole: boolean) {
    this.cluster = cluster
    // The groups in these tests commit arbitrary offsets and never consume.
    this.health = new HealthWatch(cluster, { hasConsole, expected: ['group-behind', 'offsets-beyond-end'] })
    this.client = new Client(cluster.layout.brokers.map(({ kafkaPort }) => kafkaPort))
    this.#edits = edits
  }

  static async start(options: SiteOptions = {}): Promise<Site> {
    const edits = new Map<number, Settings>()
    const settings = (broker: LocalBrokerLayout) => ({ ...options.settings?.(broker), ...edits.get(broker.id) })
    return new Site(
      await startTestCluster({ ...options, brokers: 4, later: [4], settings }),
      edits,
      options.commandOf === undefined
    )
  }

  broker(id: number): LocalBrokerLayout {
    return this.cluster.layout.brokers[id - 1]!
  }

  /** The directory that contains a broker's config file and log dirs. */
  home(id: number): string {
    return dirname(this.broker(id).dataFolder)
  }

  /** Changes settings in a broker's config file. The changes take effect at the broker's next start. */
  edit(id: number, settings: Settings): void {
    this.#edits.set(id, { ...this.#edits.get(id), ...settings })
  }

  /** Runs a `gregor` command, given as space-separated words, and returns its output. Rejects if it fails. */
  async gregor(line: string, ...words: string[]): Promise<string> {
    return (await runOk(process.execPath, [gregorCommand, ...line.split(' '), ...words], this.#runOptions())).stdout
  }

  tryGregor(line: string): Promise<RunResult> {
    return run(process.execPath, [gregorCommand, ...line.split(' ')], this.#runOptions())
  }

  /** Repeats a `gregor` command until its output matches `pattern`. The exit code is ignored. */
  async untilReported(line: string, pattern: RegExp | string): Promise<void> {
    const attempt = async (): Promise<void> => {
      const { stdout, stderr } = await this.tryGregor(line)
      expect(stdout + stderr).toMatch(pattern)
    }
    await retry(`gregor ${line}`, attempt, 500)
  }

  /** Follows stray-records.md: expects the doctor to report the records, and removes the directories that it names. */
  async removeStrays(records: string): Promise<void> {
    await this.untilInSync()
    await this.untilReported('doctor', records)
    await retry('removing the stray directories', async () => {
      const paths = (await this.tryGregor('doctor')).stdout.match(/\/\S+-stray/g) ?? []
      for (const path of paths) await rm(path, { recursive: true, force: true })
      expect(paths).toEqual([])
    })
  }

  /** Runs one of Kafka's tools and returns its output. */
  async kafka(tool: keyof typeof toolClasses, line: string): Promise<string> {
    const words = ['--bootstrap-server', this.cluster.bootstrap, ...line.split(' ')]
    return (await runKafkaTool(toolClasses[tool], words)).stdout
  }

  async start(...ids: number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.cluster.start(id)))
    await this.cluster.ready(TIMEOUT_MS)
  }

  async stop(...ids: number[]): Promise<void> {
    for (const id of ids) this.cluster.process(id).signal('SIGTERM')
    await Promise.all(ids.map((id) => this.cluster.process(id).ended))
  }

  async kill(...ids: number[]): Promise<void> {
    await Promise.all(ids.map((id) => killBroker(this.cluster, id)))
  }

  /** Like `kill`, but also checks that the health engine reports the killed brokers. */
  async killAndDiagnose(...ids: number[]): Promise<void> {
    await this.kill(...ids)
    await this.health.expectNamed(down(...ids))
  }

  /** Restarts the brokers one at a time, and waits for the cluster to become healthy after each restart. */
  async restart(...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.stop(id)
      await this.start(id)
      await this.untilHealthy()
    }
  }

  /** Replaces a stopped broker's disks with empty ones. */
  async wipe(id: number): Promise<void> {
    for (const name of await readdir(this.home(id))) await rm(join(this.home(id), name), { recursive: true })
  }

  async backUp(id: number): Promise<void> {
    await rm(`${this.home(id)}.backup`, { recursive: true, force: true })
    await cp(this.home(id), `${this.home(id)}.backup`, { recursive: true, preserveTimestamps: true })
  }

  async restore(id: number): Promise<void> {
    await this.wipe(id)
    await cp(`${this.home(id)}.backup`, this.home(id), { recursive: true, preserveTimestamps: true })
  }

  async untilHealthy(): Promise<void> {
    await retry('gregor doctor', () => this.gregor('doctor'), 1000)
  }

  /** Use this instead of `untilHealthy` when `gregor doctor` reports unrelated problems, such as mixed versions. */
  async untilInSync(): Promise<void> {
    await this.client.atAny('bringing all replicas in sync', async (connection) => {
      const { topics } = await connection.request(MetadataApi, 12, { topics: null, allowAutoTopicCreation: false })
      const lagging = topics.filter(({ partitions }) =>
        partitions.some((each) => each.isrNodes.length < each.replicaNodes.length)
      )
      expect(lagging.map(({ name }) => name)).toEqual([])
    })
  }

  /** Writes an input file for `kafka-reassign-partitions` and returns the option that refers to it. */
  async reassignmentOf(partitions: readonly object[]): Promise<string> {
    const file = join(this.cluster.layout.folder, 'move.json')
    await writeFile(file, JSON.stringify({ version: 1, partitions }))
    return `--reassignment-json-file ${file}`
  }

  /** Like `reassignmentOf`, for partition 0 of each topic. */
  reassignment(topics: readonly string[], replicas: readonly number[], logDirs?: readonly string[]): Promise<string> {
    return this.reassignmentOf(topics.map((topic) => ({ topic, partition: 0, replicas, log_dirs: logDirs })))
  }

  /**
   * Starts the moves in `file`. Without `--additional`, the tool refuses to run while any partition is being moved, and
   * the balancer may start a move at any time.
   */
  async startMoves(file: string, ...options: string[]): Promise<void> {
    await this.kafka('kafka-reassign-partitions', [file, '--execute --additional', ...options].join(' '))
  }

  /** Moves partition 0 of each topic and waits until the first replica is the leader. */
  async move(topics: readonly string[], replicas: readonly number[]): Promise<void> {
    const file = await this.reassignment(topics, replicas)
    await this.startMoves(file)
    await this.untilMoved(file)
    await this.untilLeads(replicas[0]!, topics)
  }

  async untilMoved(file: string): Promise<void> {
    const verify = async () =>
      expect(await this.kafka('kafka-reassign-partitions', `${file} --verify`)).toMatch(
        /Clearing broker-level throttles/
      )
    await retry('the move', verify, 500)
  }

  async untilLeads(id: number, topics: readonly string[]): Promise<void> {
    await retry(`electing broker ${id}`, async () => {
      for (const topic of topics) expect((await this.client.describe(topic)).partitions[0]!.leaderId).toBe(id)
    })
  }

  /** Waits until partition 0 has no leader, and then elects an out-of-sync replica. */
  async electUnclean(topic: string, id: number): Promise<void> {
    await this.untilLeads(-1, [topic])
    await this.kafka('kafka-leader-election', `--election-type unclean --topic ${topic} --partition 0`)
    await this.untilLeads(id, [topic])
  }

  /** Runs `work`. If it fails, appends the last lines of the brokers' logs to the error. */
  async explainFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      const lines = this.cluster.output.slice(-30).map(({ broker, line }) => `${broker} | ${line.slice(0, 400)}`)
      throw new Error(`${(error as Error).stack}\n${lines.join('\n')}`, { cause: error })
    }
  }

  #runOptions() {
    return { environment: { GREGOR_BOOTSTRAP: this.cluster.bootstrap }, timeoutMs: TIMEOUT_MS }
  }
}
