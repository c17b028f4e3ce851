import { nearestName } from '@gregor/config'

/** A call that cannot mean anything: the message names the call and says what would be right. */
export class MisuseError extends Error {
  override readonly name = 'MisuseError'

  constructor(call: string, problem: string) {
    super(`${call}: ${problem}`)
  }
}

/** Refuses a name that is not in a table, and suggests the nearest one that is. */
export function checkName(call: string, what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return
  const nearest = nearestName(name, known)
  throw new MisuseError(call, `there is no ${what} ${name}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`)
}

/** Refuses a number that is not whole, or too small. */
export function checkCount(call: string, what: string, count: number, least: number): void {
  if (Number.isInteger(count) && count >= least) return
  throw new MisuseError(call, `${what} is ${count}, but must be an integer of at least ${least}`)
}
