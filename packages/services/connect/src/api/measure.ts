import { asError } from '@gregor/base'
import { type JobKind, openStateTopic } from '@gregor/jobs'
import { configOf, type ConnectorJob, maskText, pluginOf } from '../config/index.ts'
import { fieldsText, readStoredState } from '../runtime/stored-offsets.ts'
import type { MeasureCall } from '../runtime/validation.ts'
import { measureInChild } from './call-child.ts'
import { childSettings, resolveOn } from './child-settings.ts'

/** A source that does not run can still hold resources that grow, such as a replication slot. */
export const openProbe: NonNullable<JobKind['openProbe']> = (node, job) => {
  const given = (job.config as ConnectorJob).config
  const measured = pluginOf(job.connector?.class ?? '')?.measured
  if (measured === undefined) return undefined
  let offsets: MeasureCall['offsets'] | undefined
  return async (signal) => {
    const resolved = await resolveOn(node, given)
    try {
      if (resolved.problems[0]) throw new Error(resolved.problems[0].message)
      if (!measured.applies(configOf(resolved.config).config)) return {}
      offsets ??= (
        await readStoredState((visit) => openStateTopic(node, job).replay(visit, { signal }), 'offset:')
      ).offsets.map(({ partition, offset }) => [partition, offset!].map((one) => fieldsText(Object.entries(one))))
      return await measureInChild(
        node,
        { name: job.name, offsets, ...(await childSettings({ node }, resolved)) },
        signal
      )
    } catch (error) {
      return measured.failure(maskText(asError(error).message, resolved.secrets))
    }
  }
}
