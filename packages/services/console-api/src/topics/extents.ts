import { type LogSizes, logSizes } from '@gregor/admin/moves'
import { logPlace } from '@gregor/client'
import { type HttpRequest, rights } from '@gregor/http'
import type { PartitionImage } from '@gregor/metadata'
import { offsetsAt } from './offsets.ts'

/** The sizes of logs on those of their brokers that are up. None without the right, which is not tried: the audit log would fill. */
export function sizesOf(
  { node, caller, session }: HttpRequest,
  partitions: readonly PartitionImage[],
  brokersOf = (partition: PartitionImage): PartitionImage['replicas'] => [partition.leader]
): Promise<LogSizes> {
  const { brokers } = node.metadata.image
  const logs = partitions.flatMap((partition) => brokersOf(partition).map((id) => [id, partition] as const))
  const asked = caller.may(rights.cluster.describe) ? logs.filter(([id]) => brokers.get(id)?.fenced === false) : []
  return logSizes(session.cluster, asked)
}

/** Where logs begin and end, and the sizes of those of leaders and of replicas that are not in sync. */
export async function extentsOf(request: HttpRequest, partitions: readonly PartitionImage[]) {
  const [starts, ends, sizes] = await Promise.all([
    offsetsAt(request.session.cluster, partitions, logPlace.earliest),
    offsetsAt(request.session.cluster, partitions, logPlace.latest),
    sizesOf(request, partitions, ({ leader, replicas, isr }) =>
      replicas.filter((id) => id === leader || !isr.includes(id))
    )
  ])
  return { starts, ends, sizes }
}
