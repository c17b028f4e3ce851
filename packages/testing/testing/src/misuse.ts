import { nearestName } from '@gregor/config'

/** Thrown for an invalid call. The message names the call and explains the correct usage. */
export class MisuseError extends Error {
  override readonly name = 'MisuseError'

  constructor(call: string, problem: string) {
    super(`${call}: ${problem}`)
  }
}

export function checkName(call: string, what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return
  const nearest = nearestName(name, known)
  throw new MisuseError(call, `there is no ${what} ${name}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`)
}

export function checkCount(call: string, what: string, count: number, least: number): void {
  if (Number.isInteger(count) && count >= least) return
  throw new MisuseError(call, `${what} is ${count}, but must be an integer of at least ${least}`)
}
