import { BrokerId } from '@gregor/base'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { type Checker, type ObservedCluster, type ObservedNode, Violation } from '../../types.ts'
import { nameOf } from '../partitions/history.ts'
import { eventually } from './eventually.ts'

/** A deleted file may stay open for a short time. */
const REMOVED_FILES_MAX = 16

/**
 * L1: after all faults have ended, all brokers are unfenced and have the same metadata. Every partition has a leader
 * and a full ISR. P17: no reassignment is still running, and former replicas have deleted their logs. L2: nothing has
 * leaked. No file is open twice or left open needlessly, and no bytes are waiting to be written.
 */
export class AllHealed implements Checker {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  atEnd(): Promise<void> {
    return eventually(this.#cluster, () => this.#check())
  }

  async #check(): Promise<void> {
    const { nodes } = this.#cluster
    const indexes = new Set(nodes.map(appliedIndexOf))
    if (indexes.size > 1)
      throw new Violation('L1', `nodes have applied the metadata up to different indexes: ${[...indexes].join(', ')}`)
    const image = nodes[0]!.running!.controller.image
    const fenced = nodes.find(({ id }) =>
      [...image.brokers.values()].some((broker) => broker.id === id && broker.fenced)
    )
    if (fenced !== undefined) throw new Violation('L1', `broker ${fenced.id} is still fenced`)
    for (const { partitions } of image.topics.values()) {
      for (const partition of partitions) this.#checkPartition(partition)
    }
    const [moving] = image.reassignments.keys()
    if (moving !== undefined) throw new Violation('P17', `${image.topics.get(moving)?.name} is still being reassigned`)
    for (const node of nodes) {
      await checkNothingLeft(node)
      await this.#checkDirectories(node, image)
    }
  }

  #checkPartition(partition: PartitionImage): void {
    const { topicId, partition: index, leader, isr, elr, replicas } = partition
    const name = nameOf(partition)
    this.#checkNonReplicas(partition, name)
    if (!isr.includes(leader) || isr.length !== replicas.length || elr.length > 0) {
      const members = `leader ${leader}, ISR [${isr.join()}], ELR [${elr.join()}], replicas [${replicas.join()}]`
      throw new Violation('L1', `${name} has not fully recovered: ${members}`)
    }
    for (const id of replicas) {
      const log = this.#cluster.node(id).running?.logs.get(topicId, index)
      if (log === undefined) throw new Violation('L1', `${name} is not open on node ${id}`)
      if (log.failure !== undefined) throw new Violation('L1', `${name} on node ${id}: ${log.failure.message}`)
      if (log.highWatermark === log.logEndOffset && log.flushedOffset === log.logEndOffset) continue
      const positions = `high watermark ${log.highWatermark}, flushed ${log.flushedOffset}, end ${log.logEndOffset}`
      throw new Violation('L1', `${name} on node ${id} has not settled: ${positions}`)
    }
  }

  #checkNonReplicas({ topicId, partition: index, replicas }: PartitionImage, name: string): void {
    for (const { id, running } of this.#cluster.nodes) {
      if (running === undefined || replicas.some((broker) => broker === id)) continue
      if (running.logs.get(topicId, index) !== undefined) {
        throw new Violation('P17', `node ${id} has an open log for ${name}, but is not a replica of that partition`)
      }
    }
  }

  /**
   * Checks that a node has no directory for a partition that was reassigned to other nodes. This also covers logs that
   * are not open.
   */
  async #checkDirectories({ id, disk }: ObservedNode, image: MetadataImage): Promise<void> {
    const replicas = new Set(Array.from(image.partitionsOf(BrokerId(id)), nameOf))
    for (const dir of await disk.list('/')) {
      const directories = (await disk.stat(`/${dir}`))?.folder === true ? await disk.list(`/${dir}`) : []
      for (const { partitions } of image.topics.values()) {
        const left = partitions.map(nameOf).find((name) => directories.includes(name) && !replicas.has(name))
        if (left !== undefined)
          throw new Violation('P17', `node ${id} has a directory for ${left}, but is not a replica`)
      }
    }
  }
}

function appliedIndexOf({ id, running }: ObservedNode): number {
  if (running === undefined) throw new Violation('L1', `node ${id} is not running`)
  return running.controller.image.appliedIndex
}

async function checkNothingLeft({ id, running, disk }: ObservedNode): Promise<void> {
  const files = await countFiles(disk, '/')
  if (disk.openFiles > files + REMOVED_FILES_MAX) {
    throw new Violation('L2', `node ${id} has ${disk.openFiles} files open, but only ${files} exist`)
  }
  const bytes = running?.logs.unwrittenBytes ?? 0
  if (bytes !== 0) throw new Violation('L2', `node ${id} is idle, but still counts ${bytes} unwritten bytes`)
}

async function countFiles(disk: ObservedNode['disk'], directory: string): Promise<number> {
  let files = 0
  for (const name of await disk.list(directory)) {
    const path = directory === '/' ? `/${name}` : `${directory}/${name}`
    if ((await disk.stat(path))?.folder === true) files += await countFiles(disk, path)
    else files++
  }
  return files
}
