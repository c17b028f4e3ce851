import type { LinkStatus } from '../../src/links/status.ts'
import type { Facts } from '../../src/health/index.ts'

export const linkProblem = (code: string, topics: readonly string[] = []) => ({
  code,
  message: 'The source has a fault.',
  nextStep: 'Check the source.',
  topics
})
export const linkIncident = { ...linkProblem('records-expired'), topic: 'orders', partition: 0, atMs: 0 }

const healthy: LinkStatus = {
  name: 'dr',
  state: 'running',
  bootstrap: ['east:9092'],
  sourceClusterId: 'east',
  forwardsWrites: false,
  copiesGroups: true,
  healthy: true,
  recoveryPointSeconds: 0.4,
  lag: 0,
  offsetsAgeSeconds: 1,
  copiedGroups: 0,
  localGroups: [],
  missingUsers: [],
  mirrors: [],
  problems: [],
  differences: [],
  incidents: []
}

export const withLink = (...changes: readonly Partial<LinkStatus>[]): Partial<Facts> => ({
  links: { value: changes.map((change) => ({ ...healthy, ...change })) }
})

export const withLinkProblem = (code: string | false): Partial<Facts> =>
  withLink({ problems: code === false ? [] : [linkProblem(code)] })
