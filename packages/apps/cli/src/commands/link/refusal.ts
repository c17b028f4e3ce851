import { refusalOf } from '@gregor/admin/links'
import { CommandError } from '../../errors.ts'
import type { Report } from '../../report.ts'
import { problemText } from './shared.ts'

/** Prints each problem of a refused command with its next step. With `--json`, scripts get the problems' codes. */
export function explainingRefusals<Args extends readonly unknown[]>(
  command: (...args: Args) => Promise<Report | void>
) {
  return (...args: Args): Promise<Report | void> =>
    command(...args).catch((error: unknown) => {
      const json = refusalOf(error)
      if (json === undefined) throw error
      if ((args.at(-1) as { readonly json?: boolean }).json === true) return { json, text: '', healthy: false }
      throw new CommandError(json.problems.map((problem) => problemText(problem)).join('\ngregor: '))
    })
}
