import { type LogSizes, logSizes } from '@gregor/admin/moves'
import { type HttpRequest, permissions } from '@gregor/http'
import type { PartitionImage } from '@gregor/metadata'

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
