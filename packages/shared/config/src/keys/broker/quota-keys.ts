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
    doc: 'The burst size for controller_mutation_rate, as a number of quota windows. A client that has made no recent changes may use the quota for this many windows at once.'
  }),
  'controller.quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of a controller mutation quota window.'
  })
})
