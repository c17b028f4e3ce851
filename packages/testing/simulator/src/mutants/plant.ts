import { type Token, tokensOf } from './code-tokens.ts'
import { type Declaration, declarationsOf } from './declarations.ts'
import { type Mutant, MutantError } from './mutant.ts'

export interface CodeFile {
  readonly path: string
  readonly code: string
}

interface Match {
  readonly file: CodeFile
  readonly start: number
  readonly end: number
  /** The innermost enclosing function. */
  readonly within: string
  /** Maps each identifier in the mutant's text to the name that it has at this location in the source. */
  readonly names: ReadonlyMap<string, string>
  /** Number of identifiers whose name is unchanged. */
  readonly kept: number
}

/**
 * Returns the mutated version of the file that a mutant targets.
 *
 * A mutant tolerates most refactoring: its function may move to another file, the code may be reformatted, and up to
 * half of its identifiers may be consistently renamed. Renames are also applied to the replacement. If there are
 * several matches, the one with the most unchanged identifiers is used. A tie is an error.
 */
export function plant(mutant: Mutant, files: readonly CodeFile[]): CodeFile {
  const matches = matchesOf(mutant, files, mutant.in)
  const kept = Math.max(...matches.map((place) => place.kept))
  const [place, ...others] = matches.filter((each) => each.kept === kept)
  if (place === undefined || others.length > 0) throw new MutantError(mismatchText(mutant, files, others.length))
  const { file, start, end, names } = place
  return { path: file.path, code: file.code.slice(0, start) + renamed(mutant.replace, names) + file.code.slice(end) }
}

function matchesOf({ find }: Mutant, files: readonly CodeFile[], name?: string): Match[] {
  const wanted = tokensOf(find)
  const names = wanted.filter(({ isName }) => isName).length
  return files.flatMap((file) => {
    if (name !== undefined && !declares(file, name)) return []
    const { tokens, declarations } = parsed(file)
    const scopes = name === undefined ? undefined : declarations.filter((declaration) => declaration.name === name)
    const matches: Match[] = []
    for (let at = 0; at + wanted.length <= tokens.length; at++) {
      const isAround = ({ start, end }: Declaration): boolean => start <= at && at + wanted.length <= end
      if (scopes?.some(isAround) === false) continue
      const match = matched(wanted, tokens, at)
      if (match === undefined || match.kept * 2 < names) continue
      const end = tokens[at + wanted.length - 1]!.end
      matches.push({
        file,
        start: tokens[at]!.start,
        end,
        within: declarations.findLast(isAround)?.name ?? '',
        ...match
      })
    }
    return matches
  })
}

interface ParsedFile {
  readonly tokens: readonly Token[]
  readonly declarations: readonly Declaration[]
}

const parsedFiles = new WeakMap<CodeFile, ParsedFile>()

function parsed(file: CodeFile): ParsedFile {
  const known = parsedFiles.get(file)
  if (known !== undefined) return known
  const tokens = tokensOf(file.code)
  const fresh = { tokens, declarations: declarationsOf(tokens) }
  parsedFiles.set(file, fresh)
  return fresh
}

function declares(file: CodeFile, name: string): boolean {
  return file.code.includes(name) && parsed(file).declarations.some((declaration) => declaration.name === name)
}

/** Checks whether the code at this position matches `wanted`, allowing for renamed identifiers. */
function matched(
  wanted: readonly Token[],
  tokens: readonly Token[],
  at: number
): Pick<Match, 'names' | 'kept'> | undefined {
  const names = new Map<string, string>()
  let kept = 0
  for (const [index, { text, isName }] of wanted.entries()) {
    const found = tokens[at + index]!
    if (found.text === text && !isName) continue
    if (!isName || !found.isName || (names.get(text) ?? found.text) !== found.text) return undefined
    names.set(text, found.text)
    if (found.text === text) kept++
  }
  return { names, kept }
}

function renamed(code: string, names: ReadonlyMap<string, string>): string {
  let result = ''
  let copied = 0
  for (const { text, start, end, isName } of tokensOf(code)) {
    const name = isName ? names.get(text) : undefined
    if (name === undefined) continue
    result += code.slice(copied, start) + name
    copied = end
  }
  return result + code.slice(copied)
}

/** Explains which function was removed or changed, and points to similar code. */
function mismatchText(mutant: Mutant, files: readonly CodeFile[], others: number): string {
  const { name, in: where, find } = mutant
  const problem = others > 0 ? `occurs ${others + 1} times in` : 'does not occur in'
  const known = files.some((file) => declares(file, where))
  const elsewhere = matchesOf(mutant, files)
    .toSorted((left, right) => right.kept - left.kept)
    .slice(0, 3)
    .map(({ file, within }) => `${within} (${file.path})`)
  return [
    known
      ? `the planted bug ${name} replaces text that ${problem} ${where}():`
      : `the planted bug ${name} targets the function ${where}(), which was not found. It replaces:`,
    ...find.split('\n').map((line) => `    ${line}`),
    elsewhere.length > 0 ? `  Similar code is in ${elsewhere.join(', ')}.` : '  No similar code was found.',
    '  Update its "in" and "find" to match the code (packages/testing/simulator/src/mutants).'
  ].join('\n')
}
