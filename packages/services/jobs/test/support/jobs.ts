import type { StoredJob } from '../../src/job.ts'

export const storedJob = (name: string, fields: Partial<StoredJob> = {}): StoredJob => ({
  name,
  id: '0123456789ab',
  kind: 'test',
  owner: 'User:alice',
  ownerAddress: '127.0.0.1',
  target: 'running',
  taskCount: 1,
  config: {},
  revision: 'first',
  partition: 0,
  ...fields
})
