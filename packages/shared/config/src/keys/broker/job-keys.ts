import { configKeys, intKey, longKey } from '../../config-key.ts'

export const jobKeys = configKeys({
  'gregor.jobs.max': intKey({
    defaultValue: 50,
    min: 0,
    own: true,
    doc: 'The maximum number of jobs, such as continuous queries, in the cluster. Each job needs a process. Set the same value on all brokers.'
  }),
  'gregor.jobs.memory.max.bytes': longKey({
    defaultValue: 2 * 1024 ** 3,
    min: 128 * 1024 ** 2,
    own: true,
    doc: "The maximum resident memory of each job's process, in addition to gregor.memory.max.bytes. The broker kills a process that needs more, and starts it again after a pause."
  })
})
