import { expect } from '@jest/globals'
import { retry } from '../procedures/support/client.ts'
import type { Site } from '../procedures/support/site.ts'
import type { State } from './states.ts'

export const voters = [1, 2, 3]
export const topics = ['tiered', 'compacted', 'transactional', 'queue', 'migrated']

/** The cluster to which an event is applied. */
export interface Subject {
  readonly site: Site
  readonly states: readonly State[]
  /** The `gregor` command of each broker that runs a different version. */
  readonly commands: Map<number, string>
  /** Writes to every topic. */
  readonly fill: (label: string) => Promise<void>
}

export const events: Record<string, (subject: Subject) => Promise<void>> = {
  async 'backup and restore'({ site, states, fill }) {
    await site.stop(...voters)
    for (const id of voters) await site.backUp(id)
    for (const state of states) state.save()
    await site.start(...voters)
    await fill('discarded')
    await site.stop(...voters)
    for (const id of voters) await site.restore(id)
    for (const state of states) state.setBack('everything')
    await site.start(...voters)
  },

  async 'lost disk'({ site, fill }) {
    await site.kill(1)
    await site.wipe(1)
    await fill('meanwhile')
    await site.start(1)
    await site.untilLeads(1, topics)
  },

  async move({ site, fill }) {
    await site.start(4)
    await Promise.all([site.move(topics, [4, 2, 3]), fill('meanwhile')])
  },

  /** The cluster runs 0.2.0, from which there is no rolling upgrade. */
  async upgrade({ site, commands }) {
    await site.stop(...voters)
    commands.clear()
    await site.start(...voters)
  },

  async 'unclean election'({ site, states, fill }) {
    await site.start(4)
    await site.move(topics, [4, 1, 2])
    await site.untilHealthy()
    await site.stop(2)
    for (const state of states) state.save()
    await fill('discarded')
    await site.kill(4, 1)
    await site.start(2)
    for (const topic of topics) await site.electUnclean(topic, 2)
    for (const state of states) state.setBack('records')
    for (const state of states) await state.reconnect()
    await site.start(4, 1)
  },

  async 'deletion and re-creation'({ site, states }) {
    const { topicId } = await site.client.describe('queue')
    await site.gregor('topics delete', ...topics)
    for (const state of states) state.forget()
    for (const state of states) await state.create()
    await retry('the new topic', async () => expect((await site.client.describe('queue')).topicId).not.toBe(topicId))
  }
}
