import type { Session } from '@gregor/admin'
import { undrainBroker } from '@gregor/admin/brokers'
import type { Report } from '../../report.ts'

export async function undrain(session: Session, id: number): Promise<Report> {
  const json = await undrainBroker.run(session, { id })
  const text = json.wasDraining
    ? `Broker ${id} accepts new replicas again. Moves that are in progress will complete.`
    : `Broker ${id} was not being drained.`
  return { json, text }
}
