import { type LogSizes, logSizes } from '@gregor/admin/moves'
import { logPlace } from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import type { PartitionImage } from '@gregor/metadata'
import { offsetsAt } from './offsets.ts'

/** Sends no request if the caller lacks the permission, because denied requests would fill the audit log. */
export function sizesOf(
  { node, caller, session }: HttpRequest,
  partitions: readonly PartitionImage[],
  brokersOf = (partition: PartitionImage): PartitionImage['replicas'] => [partition.leader]
): Promise<LogSizes> {
  const { brokers } = node.metadata.image
  const logs = partitions.flatMap((partition) => brokersOf(partition).map((id) => [id, partition] as const))
  const requested = caller.may(permissions.cluster.describe)
    ? logs.filter(([id]) => brokers.get(id)?.fenced === false)
    : []
  return logSizes(session.cluster, requested)
}

/** Returns each log's start and end offsets. For leaders and out-of-sync replicas, the log size is returned too, unless their broker has `failed`. */
export async function extentsOf(
  request: HttpRequest,
  partitions: readonly PartitionImage[],
  failed: readonly number[] = []
) {
  const [starts, ends, sizes] = await Promise.all([
    offsetsAt(request.session.cluster, partitions, logPlace.earliest),
    offsetsAt(request.session.cluster, partitions, logPlace.latest),
    sizesOf(request, partitions, ({ leader, replicas, isr }) =>
      replicas.filter((id) => (id === leader || !isr.includes(id)) && !failed.includes(id))
    )
  ])
  return { starts, ends, sizes }
}
