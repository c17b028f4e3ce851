import { sizeText } from '@gregor/base'
import { count } from '@gregor/base/format'
import { type CheckResult, resultText } from './check/check-result.ts'
import { countInventory, type Counts, countsText, type Inventory } from './check/inventory.ts'
import type { KafkaImage } from './kafka/kafka-image.ts'
import type { KafkaNode } from './node.ts'
import { isMoving } from './plan/import-partition.ts'
import { type DirPlan, totalOf } from './plan/plan-files.ts'

/** 'checked' is the outcome of a dry run. 'already built' and 'in use' mean that a repeated run changed nothing. */
export type Outcome = 'built' | 'checked' | 'already built' | 'in use'

type Total = ReturnType<typeof totalOf>

export interface Plan {
  readonly clusterId: string
  readonly nodeId: number
  readonly brokers: readonly number[]
  readonly metadata: Readonly<Record<keyof typeof nouns, number>>
  readonly found: Counts
  readonly folders: readonly {
    readonly kafka: string
    readonly gregor: string
    readonly replicas: number
    readonly linked: Total
    readonly copied: Total
  }[]
  readonly notes: readonly string[]
}

const nouns = {
  topics: 'topic',
  partitions: 'partition',
  reassignments: 'unfinished reassignment',
  configs: 'config',
  acls: 'ACL',
  credentials: 'SCRAM credential',
  quotas: 'quota',
  tokens: 'delegation token'
}

export function planOf(found: {
  readonly node: KafkaNode
  readonly clusterId: string
  readonly image: KafkaImage
  readonly dirs: readonly DirPlan[]
  readonly inventory: Inventory
  readonly notes: readonly string[]
}): Plan {
  const { node, clusterId, image, dirs, inventory, notes } = found
  const partitions = [...image.topics.values()].flatMap((topic) => topic.partitions)
  return {
    clusterId,
    nodeId: node.nodeId,
    brokers: [...image.brokers.keys()].toSorted((left, right) => left - right),
    metadata: {
      topics: image.topics.size,
      partitions: partitions.length,
      reassignments: partitions.filter(isMoving).length,
      configs: [...image.configs.values()].reduce((sum, { values }) => sum + values.size, 0),
      acls: image.acls.size,
      credentials: image.credentials.size,
      quotas: image.quotas.size,
      tokens: image.tokens.size
    },
    found: countInventory(inventory),
    folders: dirs.map((dir) => ({
      kafka: dir.path,
      gregor: dir.target,
      replicas: dir.logs.length,
      linked: totalOf(dir, 'link'),
      copied: totalOf(dir, 'copy')
    })),
    notes
  }
}

export function planText({ clusterId, nodeId, brokers, metadata, found, folders, notes }: Plan): string {
  const contents = (Object.keys(nouns) as (keyof typeof nouns)[])
    .filter((kind) => metadata[kind] > 0 || kind === 'topics')
    .map((kind) => count(metadata[kind], nouns[kind]))
  const total = ({ files, bytes }: Total): string => `${count(files, 'file')} (${sizeText(bytes)})`
  return [
    `Node ${nodeId} of the Kafka cluster ${clusterId} can be migrated.`,
    `  brokers   ${brokers.join(', ')}`,
    `  metadata  ${contents.join(', ')}`,
    `  found     ${countsText(found)}`,
    ...folders.flatMap(({ kafka, gregor, replicas, linked, copied }) => [
      `  folder    ${gregor}, from ${kafka}`,
      ...(replicas === 0
        ? []
        : [`            ${count(replicas, 'replica')}: links to ${total(linked)}, copies of ${total(copied)}`])
    ]),
    ...notes.map((note) => `note: ${note}.`)
  ].join('\n')
}

const LISTED_MISMATCHES_MAX = 50

/** `start` is the command that starts Gregor. */
export function outcomeText(outcome: Outcome, start: string, check?: CheckResult): string {
  const next =
    `Do the same on all other brokers and controllers in the cluster. Then start Gregor on each node:\n\n  ${start}\n\n` +
    'Gregor then verifies that it serves all the data that this command found. Run this command again to see the result.'
  const texts: Record<Outcome, string> = {
    built: `Done. The new logs end at the same offsets as Kafka's, and the coordinators can find and read all their records.\nKafka's files are unchanged: to roll back, stop Gregor and start Kafka.\n${next}`,
    checked: 'This was a dry run: nothing was changed.',
    'already built': `This node has already been migrated. Nothing was changed.\n${next}`,
    'in use': `This node has already been migrated, and Gregor has run on it. Nothing was changed. To start Gregor, run:\n\n  ${start}`
  }
  if (check === undefined) return texts[outcome]
  const listed = check.mismatches.slice(0, LISTED_MISMATCHES_MAX).map((mismatch) => `- ${mismatch}.`)
  if (check.mismatches.length > listed.length) listed.push('Use --json to list all errors.')
  return [texts[outcome], '', resultText(check), ...listed].join('\n')
}
