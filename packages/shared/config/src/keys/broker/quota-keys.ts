import { configKeys, intKey } from '../../config-key.ts'

export const quotaKeys = configKeys({
  'quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: "The number of time windows, including the current window, over which a client's rate is measured."
  }),
  'quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of a quota window. This is also the maximum throttle time for a client that exceeds its request_percentage.'
  }),
  'controller.quota.window.num': intKey({
    defaultValue: 11,
    min: 1,
    doc: "The burst size for controller_mutation_rate, as a number of quota windows. A client that has been idle can use this many windows' worth of quota in a single burst."
  }),
  'controller.quota.window.size.seconds': intKey({
    defaultValue: 1,
    min: 1,
    doc: 'The length of a controller mutation quota window.'
  })
})
