import type { Report, Session } from '@gregor/admin'
import { isDraining, knownBroker, setDraining } from '@gregor/admin/brokers'

/** `gregor brokers undrain ID`. */
export async function undrainBroker({ cluster }: Session, id: number): Promise<Report> {
  const broker = await knownBroker(cluster, id)
  const wasDraining = await isDraining(cluster, broker)
  await setDraining(cluster, id, { draining: false })
  const text = wasDraining
    ? `Broker ${id} takes replicas again. Moves that have begun are completed.`
    : `Broker ${id} was not being drained.`
  return { json: { broker: id, wasDraining }, text }
}
