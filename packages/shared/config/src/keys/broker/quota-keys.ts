import { configKeys, intKey } from '../../config-key.ts'

export const quotaKeys = configKeys({
  'quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: "The number of windows over which a client's rate is measured, including the current one."
  }),
  'quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of a quota window. A client that has exceeded its request_percentage is throttled for at most this long at a time.'
  }),
  'controller.quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: "How many windows' worth of its controller_mutation_rate a client may use in one burst if it has made no recent changes."
  }),
  'controller.quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of a controller mutation quota window.'
  })
})
