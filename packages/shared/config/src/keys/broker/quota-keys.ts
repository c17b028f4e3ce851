import { configKeys, intKey } from '../../config-key.ts'

/** How long what a client has used counts against its quota. */
export const quotaKeys = configKeys({
  'quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: 'Over how many windows the rate of a client is measured, the current one included.'
  }),
  'quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of one of these windows. A client that has exceeded its request_percentage waits no longer than that at a time.'
  }),
  'controller.quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: 'How many windows of its controller_mutation_rate a client that has changed nothing lately may use at once.'
  }),
  'controller.quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of one of these windows.'
  })
})
