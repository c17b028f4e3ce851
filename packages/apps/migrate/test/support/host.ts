import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect } from '@jest/globals'
import { defaultBrokerConfig } from '@gregor/config'
import { decodeMetadataBatch, MetadataStore } from '@gregor/metadata'
import { directoryChecksums } from '../../../../../test/support/disk/directory-checksums.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { migrate, MigrationRefused, type Plan } from '../../src/index.ts'
import type { KafkaNode } from '../../src/node.ts'
import { type DirectorySpec, writeKafkaDirectory } from './kafka-directory.ts'
import { broker } from './kafka-records.ts'

/** The host of node 1, with a fresh directory for each test. Kafka's log directory is `data`. */
export class Host {
  folder = ''

  constructor() {
    beforeEach(async () => void (this.folder = await mkdtemp(join(tmpdir(), 'gregor-migrate-'))))
    afterEach(() => rm(this.folder, { recursive: true, force: true }))
  }

  path(...parts: string[]): string {
    return join(this.folder, ...parts)
  }

  node(changes: Partial<KafkaNode> = {}): KafkaNode {
    const roles = { broker: true, controller: true }
    const directories = { logDirs: [this.path('data')], metadataDir: this.path('data') }
    return {
      nodeId: 1,
      roles,
      ...directories,
      values: defaultBrokerConfig,
      broker: { explicit: new Map() },
      ...changes
    }
  }

  /**
   * Writes Kafka's files. The metadata log starts with the registrations of brokers 1 to 3, followed by the records in
   * `metadata`.
   */
  kafka(metadata: readonly Buffer[], spec: DirectorySpec = {}): Promise<void> {
    return writeKafkaDirectory(this.path('data'), { metadata: [broker(1), broker(2), broker(3), ...metadata], ...spec })
  }

  async migrate({ isDryRun = false, ...node }: Partial<KafkaNode> & { isDryRun?: boolean } = {}) {
    let plan: Plan | undefined
    const outcome = await migrate(this.node(node), {
      isDryRun,
      random: seededRandom(),
      onPlan: (made) => (plan = made)
    })
    return { outcome, plan: plan!, notes: plan?.notes.join('\n') ?? '' }
  }

  /** Returns the reasons why the migration is rejected. Also verifies that nothing on the host has changed. */
  async refusal(node: Partial<KafkaNode> = {}): Promise<string> {
    const before = await directoryChecksums(this.folder)
    const error: unknown = await this.migrate(node).catch((thrown: unknown) => thrown)
    expect(error).toBeInstanceOf(MigrationRefused)
    expect(await directoryChecksums(this.folder)).toEqual(before)
    return (error as Error).message
  }

  async imported(): Promise<MetadataStore> {
    const store = new MetadataStore()
    store.restore(1, decodeMetadataBatch(await readFile(this.path('data-gregor', 'from-kafka.metadata'))))
    return store
  }

  /** Lists a migrated log's files that end with `suffix`. Each entry looks like `4.log linked`. */
  async files(log: string, suffix = ''): Promise<string[]> {
    const directory = this.path('data-gregor', log)
    const names = (await readdir(directory)).filter((name) => name.endsWith(suffix)).toSorted()
    const how = async (name: string) => ((await stat(join(directory, name))).nlink > 1 ? 'linked' : 'own')
    return Promise.all(names.map(async (name) => `${name.replace(/^0+(?=\d)/, '')} ${await how(name)}`))
  }
}
