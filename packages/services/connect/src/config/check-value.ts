import type { ConfigKey } from '../kit/index.ts'

const limits = { INT: 2 ** 31 - 1, LONG: 2 ** 63 } as const

/** Returns what is wrong with a key's value. The messages start with the same wording as Kafka Connect's. */
export function valueProblem(key: ConfigKey, given: string | undefined): string | undefined {
  const value = key.type === 'PASSWORD' ? given : given?.trim()
  if (key.isRequired && (value ?? key.default ?? '') === '') {
    return `Missing required configuration "${key.name}" which has no default value.`
  }
  const expected = value === undefined ? undefined : expectation(key, value)
  return expected && `Invalid value ${value} for configuration ${key.name}: ${expected}`
}

function expectation(key: ConfigKey, value: string): string | undefined {
  const { type, choices } = key
  if (type === 'BOOLEAN')
    return /^(?:true|false)$/i.test(value) ? undefined : 'Expected value to be either true or false'
  if (type === 'INT' || type === 'LONG') {
    const { min = -limits[type] - 1, max = limits[type] } = key
    if (!/^[+-]?\d+$/.test(value)) return `Not a number of type ${type}`
    if (Number(value) < min) return `Value must be at least ${min}`
    if (Number(value) > max) return `Value must be no more than ${max}`
  }
  if (choices === undefined || key.synonyms?.has(value.toLowerCase()) === true) return undefined
  const items = type === 'LIST' ? value.split(',').filter((item) => item.trim() !== '') : [value]
  const isChoice = (item: string): boolean =>
    choices.some((choice) => choice.toLowerCase() === item.trim().toLowerCase())
  return items.every(isChoice) ? undefined : `Gregor supports ${choices.join(', ')}`
}
